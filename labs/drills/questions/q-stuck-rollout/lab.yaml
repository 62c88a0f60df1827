# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-stuck-rollout}
title: {en: A rollout that does not finish, ko: 끝나지 않는 롤아웃}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  images:
    shop/api: {serves: [{port: 8080, paths: {/healthz: {body: ok}}}]}
variants:
  ns: {choice: [taxis, scooters, ferries, buses]}
  app: {choice: [dispatch, routes, fares, drivers]}
  limit: {integer: [20, 90]}
  v1: {choice: [a, b]}
  v2: {choice: [a, b]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create configmap settings -n ${ns} --from-literal=rate-limit=${limit}/s
  - kubectl: create deployment ${app} -n ${ns} --image=shop/api:1.0 --replicas=2 --port=8080
  - kubectl: rollout status deployment/${app} -n ${ns}
  - node:
      name: controlplane
      command:
        - |
          name=settings key=rate-limit path=/healthz port=8080
          if [ ${v1} = a ]; then name=${app}-settings; else key=rate_limit; fi
          if [ ${v2} = a ]; then path=/health; else port=80; fi
          kubectl patch deployment ${app} -n ${ns} -p "
          spec:
            template:
              spec:
                containers:
                - name: api
                  image: shop/api:2.0
                  env: [{name: RATE_LIMIT, valueFrom: {configMapKeyRef: {name: $name, key: $key}}}]
                  readinessProbe: {httpGet: {path: $path, port: $port}, periodSeconds: 5}"
  - wait: 10s
tasks:
  - id: question
    title: {en: A rollout that does not finish, ko: 끝나지 않는 롤아웃}
    puzzle: true
    checks:
      - id: starts
        title: {en: The new version starts with its variable from a ConfigMap, ko: 새 버전이 ConfigMap에서 가져온 환경 변수로 시작된다}
        points: 3
        pods:
          of: &deployment deployment/${app} -n ${ns}
          image: shop/api:2.0
          env: {RATE_LIMIT: "${limit}/s"}
          container: {env: [{name: RATE_LIMIT, valueFrom: {configMapKeyRef: {$not: null}}}]}
          count: {atLeast: 1}
      - id: finishes
        title: {en: "The rollout finishes, with the readiness probe", ko: readiness 프로브가 있는 상태로 롤아웃이 끝난다}
        points: 3
        runs: {of: *deployment, pods: 2, image: "shop/api:2.0", container: {readinessProbe: {httpGet: {path: /healthz}}}}
