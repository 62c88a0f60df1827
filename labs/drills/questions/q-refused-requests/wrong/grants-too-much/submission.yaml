# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-refused-requests
steps:
  - kubectl: create rolebinding viewer -n ${other} --clusterrole=view --serviceaccount=${ns}:${account}
expect: {fails: [question/minimal]}
