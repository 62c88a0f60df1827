# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: spread-the-replicas
# Relies on the scheduler's default scores, which guarantee nothing.
steps:
  - {task: apart, kubectl: rollout restart deployment cache}
  - {task: zones, kubectl: rollout restart deployment shop}
  - task: your-turn
    patch:
      kind: Deployment
      namespace: pay
      name: checkout
      patch:
        spec:
          strategy: {type: Recreate, rollingUpdate: null}
          template: {spec: {affinity: null, topologySpreadConstraints: null}}
expect: {fails: [apart/apart, zones/even, your-turn/anti-affinity, your-turn/spread]}
