# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-retire-an-application
steps:
  - kubectl: describe deployment ${app} -n ${ns}
  - node:
      name: controlplane
      command:
        - |
          volume=$(kubectl get pvc ${kept} -n ${ns} -o jsonpath='{.spec.volumeName}')
          kubectl patch pv $volume -p '{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}'
  - kubectl: delete deployment ${app} -n ${ns}
  - kubectl: delete pvc --all -n ${ns}
