# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-node-containers}
title: {en: Without the API server, ko: API 서버 없이 조사하기}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 2, names: [node01, node02]}
variants:
  app: {choice: [settler, matcher, clearing, netting]}
  node: {choice: [node01, node02]}
  batch: {integer: [1000, 8999]}
  minor: {integer: [25, 27]}
setup:
  - node:
      name: controlplane
      command:
        - |
          set -e
          other=node01
          if [ ${node} = node01 ]; then other=node02; fi
          create() {
            kubectl create -f - <<EOF
          apiVersion: v1
          kind: Pod
          metadata: {name: $1}
          spec:
            nodeName: $2
            containers:
            - {name: worker, image: "busybox:1.36", command: [sh, -c, "echo started; echo waiting for batch $3; sleep infinity"]}
            - {name: proxy, image: "nginx:1.$4"}
          EOF
          }
          create ${app}-old ${node} $((${batch} + 211)) $((25 + (${minor} + 1) % 3))
          create ${app} ${node} ${batch} ${minor}
          create ${app}-test $other $((${batch} + 587)) $((25 + ${minor} % 3))
          kubectl wait --for=condition=Ready pods --all
          mv /etc/kubernetes/manifests/kube-apiserver.yaml /root/
  - wait: 35s
tasks:
  - id: question
    title: {en: Without the API server, ko: API 서버 없이 조사하기}
    checks:
      - id: node
        title: {en: The node of the pod, ko: Pod가 있는 노드}
        points: 1
        answer: {form: {type: choice, options: [node01, node02]}, equals: "'${node}'", penalty: 1}
      - id: batch
        title: {en: The batch that the worker waits for, ko: worker가 기다리는 배치}
        points: 3
        answer: {form: {type: number}, equals: "int(${batch})", penalty: 1}
      - id: tag
        title: {en: The tag of the proxy's image, ko: proxy 이미지의 태그}
        points: 2
        answer:
          form: {type: text, pattern: '(?:.*:)?([0-9]+\.[0-9]+)', expects: {en: "a tag, such as 2.4", ko: "태그(예: 2.4)"}}
          equals: "'1.${minor}'"
          penalty: 1
