# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-blocked-connection}
title: {en: A connection that times out, ko: 타임아웃되는 연결}
minutes: 6
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [inventory, pricing, shipping, accounts]}
  other: {choice: [kiosk, webshop, partners, outlet]}
  app: {choice: [stock, quotes, tracking, credit]}
  zone: {choice: [trusted, internal, retail, core]}
  role: {choice: [reader, consumer, frontend, sync]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create namespace ${other}
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27
  - kubectl: expose deployment ${app} -n ${ns} --port=80
  - kubectl: create deployment caller -n ${other} --image=busybox:1.36 -- sleep infinity
  - kubectl: run guest -n ${other} --image=busybox:1.36 -- sleep infinity
  - kubectl: |
      create -n ${ns} -f -
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: policy-a}
      spec: {podSelector: {}, policyTypes: [Ingress]}
      ---
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: policy-b}
      spec:
        podSelector: {matchLabels: {app: ${app}}}
        ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {role: monitor}}}], ports: [{port: 9090}]}]
      ---
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: policy-c}
      spec:
        podSelector: {matchLabels: {app: ${app}}}
        ingress: [{from: [{namespaceSelector: {matchLabels: {zone: ${zone}}}, podSelector: {matchLabels: {role: ${role}}}}], ports: [{port: 80}]}]
      ---
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: policy-d}
      spec:
        podSelector: {matchLabels: {app: ${app}-old}}
        ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {role: legacy}}}], ports: [{port: 80}]}]
  - kubectl: rollout status deployment -n ${ns}
  - kubectl: rollout status deployment -n ${other}
tasks:
  - id: question
    title: {en: A connection that times out, ko: 타임아웃되는 연결}
    puzzle: true
    checks:
      - id: policies
        title: {en: The network policies are as they were, ko: 네트워크 정책이 그대로이다}
        points: 0
        unchanged: {of: ["networkpolicies -n ${ns}"], nothingAdded: true}
      - id: connects
        title: {en: "The caller gets an answer, and the guest does not", ko: caller는 응답을 받고 guest는 받지 못한다}
        points: 4
        after: [policies]
        all:
          - reach: &call {from: "deployment/caller -n ${other}", to: "http://${app}.${ns}", code: 200}
          - reach: {from: "pod/guest -n ${other}", to: "http://${app}.${ns}", blocked: true}
      - id: lasts
        title: {en: "A new pod of the caller gets an answer, too", ko: caller의 새 Pod도 응답을 받는다}
        points: 2
        after: [connects]
        when: [{replacePods: "deployment/caller -n ${other}"}]
        eventually: 1m
        reach: *call
