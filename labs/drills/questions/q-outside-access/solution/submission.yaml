# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-outside-access
steps:
  - kubectl: >-
      patch service ${app} -n ${ns} -p '{"spec": {"type": "NodePort", "ports": [{"port": 8080, "nodePort": ${port}}],
      "externalTrafficPolicy": "Local", "sessionAffinity": "ClientIP",
      "sessionAffinityConfig": {"clientIP": {"timeoutSeconds": ${seconds}}}}}'
