# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-waiting-pods}
title: {en: Waiting pods, ko: 대기 중인 Pod}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [quarterly, forecast, actuals, budgets]}
  large: {integer: [1, 4]}
  scheduler: {choice: [night-scheduler, gang-scheduler, packer, cost-scheduler]}
  key: {choice: [accelerator, license, network, chassis]}
  value: {choice: [type-a, type-m, type-x]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          for n in 1 2 3 4; do
            memory=64Mi field='schedulerName: default-scheduler'
            case $(((n + 4 - ${large}) % 4)) in
              0) memory=64Gi ;;
              1) field='volumes: [{name: data, persistentVolumeClaim: {claimName: figures}}]' ;;
              2) field='nodeSelector: {${key}: ${value}}' ;;
              3) field='schedulerName: ${scheduler}' ;;
            esac
            kubectl create -n ${ns} -f - <<EOF
          apiVersion: v1
          kind: Pod
          metadata: {name: report-$n}
          spec:
            $field
            containers: [{name: main, image: "nginx:1.27", resources: {requests: {memory: $memory}}}]
          EOF
          done
  - wait: 3s
tasks:
  - id: question
    title: {en: Waiting pods, ko: 대기 중인 Pod}
    puzzle: true
    checks:
      - id: large
        title: {en: The pod that fits on no node, ko: 어느 노드에도 들어가지 않는 Pod}
        points: 1
        answer: {form: {type: object, resource: pods}, equals: "'report-${large}'", penalty: 1}
      - id: ignored
        title: {en: The pod that no scheduler has tried to place, ko: 어떤 스케줄러도 배치를 시도하지 않은 Pod}
        points: 2
        answer: {form: {type: object, resource: pods}, equals: "'report-' + string((${large} + 2) % 4 + 1)", penalty: 1}
      - id: same
        title: {en: No pod was changed or replaced, ko: Pod를 바꾸거나 새로 만들지 않았다}
        points: 0
        unchanged: {of: ["pods -n ${ns} .metadata.uid"]}
      - id: runs
        title: {en: The pod that needed another node runs, ko: 노드 조건 때문에 대기하던 Pod가 실행된다}
        points: 3
        after: [same]
        hide: wanted
        pods: {of: "pods -n ${ns}", are: Ready, on: node01, fields: {spec: {nodeSelector: {$not: null}}}, count: 1}
