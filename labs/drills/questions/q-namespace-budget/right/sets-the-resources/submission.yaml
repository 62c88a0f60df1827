# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-namespace-budget
steps:
  - kubectl: set resources deployment/${app} -n ${ns} --requests=cpu=${cpu}m --limits=memory=${memory}Mi
  - kubectl: create quota budget -n ${ns} --hard=count/pods=${pods},cpu=2000m
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: LimitRange
      metadata: {name: containers}
      spec:
        limits: [{type: Container, defaultRequest: {cpu: ${cpu}m, memory: 32Mi}, default: {cpu: 500m, memory: ${memory}Mi}}]
