# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-request-log
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl logs ${app} -n ${ns} --all-containers | awk '$2 == "status=${status}"' | tee /root/failed.log
answers: {account: "${account}"}
