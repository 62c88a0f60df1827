# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-more-space
steps:
  - kubectl: >-
      patch storageclass ${class} -p '{"allowVolumeExpansion": true}'
  - kubectl: >-
      patch pvc ${claim} ${other} -n ${ns} -p '{"spec": {"resources": {"requests": {"storage": "${size}Gi"}}}}'
expect: {fails: [question/kept]}
