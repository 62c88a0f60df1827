# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-autoscaler
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: autoscaling/v2
      kind: HorizontalPodAutoscaler
      metadata: {name: ${app}}
      spec:
        scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: ${app}}
        minReplicas: 2
        maxReplicas: ${most}
        metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: ${target}}}}]
        behavior: {scaleDown: {stabilizationWindowSeconds: ${window}}}
  - kubectl: set resources deployment/${app} -n ${ns} --requests=cpu=${cpu}m --limits=cpu=1
