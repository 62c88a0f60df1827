# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-request-log
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl logs ${app} -n ${ns} -c proxy | grep status=${status} > /root/failed.log
          kubectl logs ${app} -n ${ns} -c server | grep locked
answers: {account: "${account}"}
