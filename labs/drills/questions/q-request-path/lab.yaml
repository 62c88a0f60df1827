# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-request-path}
title: {en: The path of a request, ko: 요청의 경로}
minutes: 5
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  ingressController: {}
  images:
    shop/web: {serves: [{port: 8080, portFrom: PORT, paths: {"*": {body: ok}}}]}
variants:
  ns: {choice: [transit, ferry, metro, tramway]}
  path: {choice: [trips, stops, passes, alerts]}
  service: {integer: [1, 4]}
  backend: {integer: [1, 4]}
  port: {integer: [8100, 8900]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          for step in 0 1 2 3; do
            service=route-$(((${service} + step - 1) % 4 + 1))
            backend=$(((${backend} + step - 1) % 4 + 1))
            port=$((${port} + step * 11))
            kubectl create -n ${ns} -f - <<EOF
          apiVersion: apps/v1
          kind: Deployment
          metadata: {name: backend-$backend}
          spec:
            selector: {matchLabels: {pool: p$((port % 97))}}
            template:
              metadata: {labels: {pool: p$((port % 97))}}
              spec:
                containers:
                  - {name: web, image: shop/web, env: [{name: PORT, value: "$port"}], ports: [{name: web, containerPort: $port}]}
          ---
          apiVersion: v1
          kind: Service
          metadata: {name: $service}
          spec: {selector: {pool: p$((port % 97))}, ports: [{port: 80, targetPort: web}]}
          EOF
          done
          kubectl create ingress public -n ${ns} \
            --rule="${ns}.example.com/*=route-$((${service} % 4 + 1)):80" \
            --rule="${ns}.example.com/${path}/v2=route-$(((${service} + 1) % 4 + 1)):80" \
            --rule="${ns}.example.com/${path}*=route-${service}:80" \
            --rule="admin.${ns}.example.com/${path}/v2*=route-$(((${service} + 2) % 4 + 1)):80"
  - kubectl: rollout status deployment -n ${ns}
tasks:
  - id: question
    title: {en: The path of a request, ko: 요청의 경로}
    checks:
      - id: service
        title: {en: The Service that gets the request, ko: 요청을 받는 Service}
        points: 2
        answer: {form: {type: object, resource: services}, equals: "'route-${service}'", penalty: 1}
      - id: deployment
        title: {en: The Deployment that answers it, ko: 요청에 응답하는 Deployment}
        points: 2
        answer: {form: {type: object, resource: deployments}, equals: "'backend-${backend}'", penalty: 1}
      - id: port
        title: {en: The port of the container, ko: 컨테이너의 포트}
        points: 2
        answer: {form: {type: number}, equals: "int(${port})"}
