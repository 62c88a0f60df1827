# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-shared-files
steps:
  - kubectl: get pv
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: ${claim}}
      spec: {storageClassName: ${class}, accessModes: [ReadWriteMany], resources: {requests: {storage: ${size}Gi}}}
  - kubectl: >-
      patch deployment editor site -n ${ns} -p '{"spec": {"template": {"spec": {
      "volumes": [{"name": "shared", "persistentVolumeClaim": {"claimName": "${claim}"}}],
      "containers": [{"name": "nginx",
      "volumeMounts": [{"name": "shared", "mountPath": "/shared"}]}]}}}}'
  - kubectl: >-
      patch deployment site -n ${ns} -p '{"spec": {"template": {"spec": {
      "containers": [{"name": "nginx",
      "volumeMounts": [{"mountPath": "/shared", "readOnly": true}]}]}}}}'
