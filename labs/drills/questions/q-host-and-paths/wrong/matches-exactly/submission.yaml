# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-host-and-paths
steps:
  - kubectl: >-
      create ingress ${host} -n ${ns} --rule='${host}.example.com/${app}=${app}:${port}' --rule='${host}.example.com/*=home:80'
expect: {fails: [question/path]}
