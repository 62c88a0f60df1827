# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ready-or-not
steps:
  - task: readiness
    patch:
      kind: Deployment
      name: menu
      patch: {spec: {template: {spec: {containers: [{name: menu, readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 5}}]}}}}
  - task: liveness
    patch:
      kind: Deployment
      name: menu
      patch: {spec: {template: {spec: {containers: [{name: menu, livenessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 5}}]}}}}
  - task: startup
    patch:
      kind: Deployment
      name: archive
      patch:
        spec:
          replicas: 1
          template: {spec: {containers: [{name: archive, startupProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 5, failureThreshold: 24}}]}}
  - task: your-turn
    only: {probe: readiness}
    patch: {kind: Deployment, name: orders, patch: {spec: {template: {spec: {containers: [{name: orders, readinessProbe: {httpGet: {port: 8080}}}]}}}}}
  - task: your-turn
    only: {probe: liveness}
    patch: {kind: Deployment, name: orders, patch: {spec: {template: {spec: {containers: [{name: orders, livenessProbe: {httpGet: {path: /healthz}}}]}}}}}
  - task: your-turn
    only: {probe: startup}
    patch: {kind: Deployment, name: orders, patch: {spec: {template: {spec: {containers: [{name: orders, startupProbe: {failureThreshold: 20}}]}}}}}
