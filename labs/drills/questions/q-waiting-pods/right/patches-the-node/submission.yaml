# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-waiting-pods
steps:
  - kubectl: describe pods -n ${ns}
  - kubectl: >-
      patch node node01 --type=json -p '[{"op": "add", "path": "/metadata/labels/${key}", "value": "${value}"}]'
answers:
  large: pod/report-${large}
  ignored: {cel: "'${ns}/report-' + string((${large} + 2) % 4 + 1)"}
