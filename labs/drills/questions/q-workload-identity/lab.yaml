# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-workload-identity}
title: {en: An identity for a workload, ko: 워크로드의 신원}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
variants:
  ns: {choice: [tooling, automation, robots, utilities]}
  other: {choice: [production, wholesale, logistics]}
  app: {choice: [census, costs, mapper, tally]}
  resource: {choice: [nodes, persistentvolumes, namespaces]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create namespace ${other}
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: An identity for a workload, ko: 워크로드의 신원}
    checks:
      - id: identity
        title: {en: The pod runs as the service account, ko: Pod가 서비스 어카운트로 실행된다}
        points: 2
        runs: {of: "deployment/${app} -n ${ns}", fields: {spec: {serviceAccountName: "${app}-agent"}}}
      - id: cluster
        title: {en: The account can list the cluster-wide resource, ko: 클러스터 범위 리소스의 목록을 조회할 수 있다}
        points: 1
        can: {as: &account "system:serviceaccount:${ns}:${app}-agent", verb: list, resource: "${resource}"}
      - id: namespace
        title: {en: It can list and watch pods in the other namespace, ko: "다른 네임스페이스의 Pod를 list, watch할 수 있다"}
        points: 2
        can: {as: *account, verb: "list,watch", resource: pods, namespace: "${other}"}
      - id: nothing-else
        title: {en: No other permissions are granted, ko: 그 밖의 권한은 부여하지 않았다}
        points: 1
        after: [cluster]
        all:
          - canOnly:
              as: *account
              rules: [{verb: list, resource: "${resource}"}, {verb: "list,watch", resource: pods, namespace: "${other}"}]
          # A binding to a group would include the other accounts of the namespace.
          - can: {as: &default "system:serviceaccount:${ns}:default", verb: list, resource: "${resource}", is: false}
          - can: {as: *default, verb: "list,watch", resource: pods, namespace: "${other}", is: false}
