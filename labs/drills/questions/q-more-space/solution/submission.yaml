# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-more-space
steps:
  - kubectl: describe deployment ${app} -n ${ns}
  - kubectl: >-
      patch storageclass ${class} -p '{"allowVolumeExpansion": true}'
  - kubectl: >-
      patch pvc ${claim} -n ${ns} -p '{"spec": {"resources": {"requests": {"storage": "${size}Gi"}}}}'
