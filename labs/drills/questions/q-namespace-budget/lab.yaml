# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-namespace-budget}
title: {en: A namespace's resources, ko: 네임스페이스의 리소스}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [sandbox, interns, preview, workshop]}
  app: {choice: [wiki, forum, survey, planner]}
  cpu: {choice: [60, 80, 110, 140]}
  memory: {choice: [96, 160, 192, 224]}
  pods: {integer: [8, 15]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27 --replicas=2
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: A namespace's resources, ko: 네임스페이스의 리소스}
    checks:
      - id: defaults
        title: {en: A new container gets the default resources, ko: 새 컨테이너에 기본 리소스가 적용된다}
        points: 2
        when:
          - kubectl: run resource-probe -n ${ns} --image=nginx:1.27
        pods:
          of: pod/resource-probe -n ${ns}
          are: Running
          container: &defaults {resources: {requests: {cpu: "${cpu}m"}, limits: {memory: "${memory}Mi"}}}
      - id: quota
        title: {en: The quota limits pods and CPU requests, ko: 쿼터가 Pod 수와 CPU 요청량을 제한한다}
        points: 2
        all:
          - has:
              of: resourcequota/budget -n ${ns}
              fields: {spec: {hard: {$oneOf: [{pods: "${pods}"}, {count/pods: "${pods}"}]}}}
          - has:
              of: resourcequota/budget -n ${ns}
              fields: {spec: {hard: {$oneOf: [{requests.cpu: "2"}, {cpu: "2"}]}}}
      - id: applied
        title: {en: The Deployment's pods run with these resources, ko: Deployment의 Pod가 이 리소스로 실행된다}
        points: 2
        runs: {of: "deployment/${app} -n ${ns}", pods: 2, container: *defaults}
