# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-gateway-certificate
steps:
  - kubectl: >-
      patch gateway edge -n ${ns} --type=json -p '[{"op": "add", "path": "/spec/listeners/-", "value":
      {"name": "https", "protocol": "HTTPS", "port": 443, "tls": {"certificateRefs": [{"name": "certificate-${good}"}]}}}]'
expect: {fails: [question/https]}
