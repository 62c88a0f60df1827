# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-namespace-budget
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: LimitRange
      metadata: {name: defaults}
      spec:
        limits: [{type: Container, defaultRequest: {cpu: ${cpu}m}, default: {memory: ${memory}Mi}}]
  - kubectl: create quota budget -n ${ns} --hard=pods=${pods},requests.cpu=2
  - kubectl: rollout restart deployment/${app} -n ${ns}
