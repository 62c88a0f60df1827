# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-warnings}
title: {en: Warnings, ko: 경고}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  images:
    shop/feed:
      serves:
        - port: 8080
          paths: {/health/a: {code: 200}, /health/b: {code: 429}, /health/c: {code: 503}, /health/d: {code: 401}, /health/e: {code: 500}}
variants:
  ns: {choice: [newsroom, sports, culture, opinion]}
  pod: {integer: [1, 5]}
  path: {choice: [b, c, d, e]}
  quota: {choice: [alpha, beta, gamma]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          for n in 1 2 3 4 5; do
            ready=a live=a
            if [ $n = ${pod} ]; then live=${path}; fi
            if [ $n = $((${pod} % 5 + 1)) ]; then ready=missing; fi
            kubectl create -n ${ns} -f - <<EOF
          apiVersion: v1
          kind: Pod
          metadata: {name: feed-$n}
          spec:
            containers:
              - name: feed
                image: shop/feed
                readinessProbe: {httpGet: {path: /health/$ready, port: 8080}}
                livenessProbe: {httpGet: {path: /health/$live, port: 8080}, failureThreshold: 6}
          EOF
          done
          for quota in alpha beta gamma; do
            pods=12
            if [ $quota = ${quota} ]; then pods=6; fi
            kubectl create quota $quota -n ${ns} --hard=pods=$pods,services=5,secrets=10
          done
  - kubectl: create deployment digest -n ${ns} --image=nginx:1.27 --replicas=3
  - wait: 30s
tasks:
  - id: question
    title: {en: Warnings, ko: 경고}
    puzzle: true
    checks:
      - id: pod
        title: {en: The pod whose liveness probe fails, ko: liveness 프로브가 실패하는 Pod}
        points: 2
        answer: {form: {type: object, resource: pods}, equals: "'feed-${pod}'", penalty: 1}
      - id: status
        title: {en: The status code that the probe gets, ko: 프로브가 받는 상태 코드}
        points: 2
        answer: {form: {type: number}, equals: "{'b': 429, 'c': 503, 'd': 401, 'e': 500}['${path}']"}
      - id: blocker
        title: {en: The object that blocks the new pods, ko: 새 Pod를 막는 오브젝트}
        points: 2
        answer: {form: {type: text, shape: name}, equals: "'${quota}'", penalty: 1}
