# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-request-log
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl logs ${app} -n ${ns} -c proxy | grep ${status} > /root/failed.log
answers: {account: "${account}"}
expect: {fails: [question/only]}
