# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-member-names}
title: {en: A name for each member, ko: 멤버마다 이름 붙이기}
minutes: 6
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [cobalt, indigo, saffron, umber]}
  app: {choice: [queue, ring, shards, cache]}
  service: {choice: [peers, members, mesh, gossip]}
  member: {integer: [0, 2]}
setup:
  - kubectl: create namespace ${ns}
  - apply:
      namespace: ${ns}
      manifest:
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: "${app}"}
        spec:
          serviceName: ${service}
          replicas: 3
          podManagementPolicy: Parallel
          selector: {matchLabels: {store: "${app}"}}
          template:
            metadata: {labels: {store: "${app}"}}
            spec: {containers: [{name: redis, image: "redis:7", ports: [{containerPort: 6379}]}]}
  - kubectl: run client -n ${ns} --image=busybox:1.36 -- sleep infinity
  - kubectl: rollout status statefulset/${app} -n ${ns}
tasks:
  - id: question
    title: {en: A name for each member, ko: 멤버마다 이름 붙이기}
    mayChange: []
    checks:
      - id: names
        title: {en: A Service without a cluster IP gives each pod its name, ko: 클러스터 IP가 없는 Service가 각 Pod에 이름을 준다}
        points: 3
        all:
          - has: {of: "service/${service} -n ${ns}", fields: {spec: {clusterIP: None, ports: [{port: 6379}]}}}
          - reach: {from: "pod/client -n ${ns}", to: "${app}-${member}.${service}:6379"}
          - runs: {of: "service/${service} -n ${ns}", pods: 3}
      - id: early
        title: {en: Pods have their names before they are ready, ko: 준비되지 않은 Pod에도 이름이 있다}
        points: 1
        all:
          - has: {of: "service/${service} -n ${ns}", fields: {spec: {publishNotReadyAddresses: true}}}
          - pods: {of: "service/${service} -n ${ns}", ownedBy: "statefulset/${app} -n ${ns}", count: {atLeast: 1}}
      - id: name
        title: {en: The pod's full DNS name, ko: Pod의 전체 DNS 이름}
        points: 2
        answer:
          form:
            type: text
            pattern: '([a-z0-9.-]*[a-z0-9])\.?'
            expects: {en: Type a DNS name., ko: DNS 이름을 입력하세요.}
          equals: "'${app}-${member}.${service}.${ns}.svc.cluster.local'"
