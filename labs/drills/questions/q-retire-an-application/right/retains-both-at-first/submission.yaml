# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-retire-an-application
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl patch $(kubectl get pv -o name) -p '{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}'
  - kubectl: delete deployment,pvc --all -n ${ns}
  - kubectl: delete pv -l claim=${other}
