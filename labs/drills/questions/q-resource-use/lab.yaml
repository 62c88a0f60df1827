# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-resource-use}
title: {en: Resource use, ko: 리소스 사용량}
minutes: 5
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 2, names: [node01, node02]}
  metricsServer: {}
  images:
    "shop/worker:1": {uses: {cpu: 20m, memory: 90Mi}}
    "shop/worker:2": {uses: {cpu: 35m, memory: 410Mi}}
    "shop/worker:3": {uses: {cpu: 260m, memory: 60Mi}}
    "shop/worker:4": {uses: {cpu: 1400m, memory: 700Mi}}
variants:
  ns: {choice: [batch, pipeline, crunch, compute]}
  team: {choice: [red, gold, teal, plum]}
  pod: {integer: [1, 6]}
  container: {choice: [fetch, parse, store]}
  node: {choice: [node01, node02]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create namespace ${ns}-eu
  - node:
      name: controlplane
      command:
        - |
          for n in 1 2 3 4 5 6; do
            namespace=${ns} team=${team} tag=1 node=node01
            if [ $((n % 2)) = 0 ]; then namespace=${ns}-eu node=node02; fi
            case $(((n + 6 - ${pod}) % 6)) in
              0) tag=2 ;;
              2) tag=3 ;;
              3) tag=4 team=shared node=${node} ;;
            esac
            kubectl run task-$n -n $namespace --image=shop/worker:$tag --labels=team=$team --overrides="{\"spec\": {\"nodeName\": \"$node\"}}"
          done
          {
            echo '{apiVersion: v1, kind: Pod, metadata: {name: etl}, spec: {containers: ['
            for name in fetch parse store; do
              tag=2
              if [ $name = ${container} ]; then tag=3; fi
              echo "{name: $name, image: 'shop/worker:$tag'},"
            done
            echo ']}}'
          } | sed '1i ---' | kubectl create -n ${ns} -f -
  # The metrics server has to become ready, and to measure twice.
  - wait: 50s
tasks:
  - id: question
    title: {en: Resource use, ko: 리소스 사용량}
    checks:
      - id: pod
        title: {en: The team's pod that uses the most memory, ko: 팀의 Pod 중 메모리를 가장 많이 쓰는 것}
        points: 2
        answer: {form: {type: object, resource: pods}, equals: "'task-${pod}'", penalty: 1}
      - id: container
        title: {en: The container that uses the most CPU, ko: CPU를 가장 많이 쓰는 컨테이너}
        points: 2
        answer: {form: {type: text, shape: name}, equals: "'${container}'", penalty: 1}
      - id: node
        title: {en: The worker that uses the most CPU, ko: CPU를 가장 많이 쓰는 워커}
        points: 2
        answer: {form: {type: object, resource: nodes}, equals: "'${node}'", penalty: 1}
