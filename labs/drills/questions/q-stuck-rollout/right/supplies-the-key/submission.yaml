# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-stuck-rollout
steps:
  - kubectl: create configmap ${app}-settings -n ${ns} --from-literal=rate-limit=${limit}/s
  - kubectl: >-
      patch configmap settings -n ${ns} -p '{"data": {"rate_limit": "${limit}/s"}}'
  - kubectl: >-
      patch deployment ${app} -n ${ns} --type=json
      -p '[{"op": "replace", "path": "/spec/template/spec/containers/0/readinessProbe/httpGet", "value": {"path": "/healthz", "port": 8080}}]'
