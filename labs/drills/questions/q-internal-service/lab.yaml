# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-internal-service}
title: {en: An internal Service, ko: 내부 Service}
minutes: 6
cluster:
  preset: standard
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  images:
    shop/api:
      serves:
        - {port: 8080, portFrom: PORT, paths: {"*": {body: api}}}
        - {port: 9102, paths: {"*": {body: metrics}}}
variants:
  ns: {choice: [travel, rental, cruise, lodging]}
  app: {choice: [fares, seats, rooms, vouchers]}
  port: {integer: [8100, 8900]}
  track: {choice: [stable, live, main]}
setup:
  - kubectl: create namespace ${ns}
  - apply:
      namespace: ${ns}
      manifest:
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: "${app}"}
          spec:
            replicas: 2
            selector: {matchLabels: {app: "${app}", track: "${track}"}}
            template:
              metadata: {labels: {app: "${app}", track: "${track}"}}
              spec: &api
                containers:
                  - name: api
                    image: shop/api
                    ports: [{name: web, containerPort: "${port}"}, {name: metrics, containerPort: 9102}]
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: "${app}-preview"}
          spec:
            selector: {matchLabels: {app: "${app}", track: preview}}
            template: {metadata: {labels: {app: "${app}", track: preview}}, spec: *api}
  - kubectl: set env deployments --all -n ${ns} PORT=${port}
  - kubectl: run client -n ${ns} --image=busybox:1.36 -- sleep infinity
  - kubectl: rollout status deployment -n ${ns}
tasks:
  - id: question
    title: {en: An internal Service, ko: 내부 Service}
    mayChange: []
    checks:
      - id: web
        title: {en: Port 80 of the internal Service leads to the web port, ko: 내부 Service의 80번 포트가 web 포트로 연결된다}
        points: 2
        all:
          - has: {of: "service/${app} -n ${ns}", fields: {spec: {type: ClusterIP}}}
          - reach: {from: "pod/client -n ${ns}", to: "http://${app}", body: {contains: api}}
      - id: metrics
        title: {en: Port 9090 leads to the metrics port, ko: 9090번 포트가 metrics 포트로 연결된다}
        points: 2
        reach: {from: "pod/client -n ${ns}", to: "http://${app}:9090", body: {contains: metrics}}
      - id: selected
        title: {en: The Service selects only the pods of the Deployment, ko: Service가 이 Deployment의 Pod만 선택한다}
        points: 2
        runs: {of: "service/${app} -n ${ns}", ownedBy: "deployment/${app} -n ${ns}", pods: 2}
