# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-pod-priority}
title: {en: Pod priority, ko: Pod 우선순위}
minutes: 5
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [depot, wharf, hangar, terminal]}
  app: {choice: [dispatch, routing, customs, tracking]}
  class: {choice: [express, urgent, favored, prompt]}
  value: {integer: [21000, 89000]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create priorityclass tier-a --value=95000
  - node: {name: controlplane, command: ["kubectl create priorityclass tier-b --value=$((${value} - 250))"]}
  - kubectl: create priorityclass tier-c --value=8000
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27 --replicas=2
  - apply:
      namespace: ${ns}
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: archiver}
        spec: {priorityClassName: tier-b, containers: [{name: main, image: "nginx:1.27"}]}
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: Pod priority, ko: Pod 우선순위}
    mayChange: ["deployment/${app} -n ${ns}"]
    checks:
      - id: value
        title: {en: "The class has the required value, and is not the default", ko: 클래스의 값이 맞고 기본 클래스가 아니다}
        points: 2
        has: {of: "priorityclass/${class}", fields: {value: "${value}", globalDefault: {$not: true}}}
      - id: no-preemption
        title: {en: Its pods never preempt others, ko: 이 클래스의 Pod는 다른 Pod를 선점하지 않는다}
        points: 2
        has: {of: "priorityclass/${class}", fields: {preemptionPolicy: Never}}
      - id: used
        title: {en: The Deployment's pods run with the class, ko: Deployment의 Pod가 이 클래스로 실행된다}
        points: 2
        runs: {of: "deployment/${app} -n ${ns}", pods: 2, fields: {spec: {priorityClassName: "${class}"}}}
