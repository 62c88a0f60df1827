# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-autoscaler
steps:
  - kubectl: set resources deployment/${app} -n ${ns} --requests=cpu=${cpu}m
  - kubectl: autoscale deployment ${app} -n ${ns} --min=2 --max=${most} --cpu=${target}%
  - kubectl: >-
      patch hpa ${app} -n ${ns} -p '{"spec": {"behavior": {"scaleDown": {"stabilizationWindowSeconds": ${window}}}}}'
