# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-shared-files
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: ${claim}}
      spec: {storageClassName: ${class}, accessModes: [ReadWriteMany], resources: {requests: {storage: ${size}Gi}}}
  - node:
      name: controlplane
      command:
        - |
          kubectl patch deployment editor site -n ${ns} -p '
            spec:
              template:
                spec:
                  volumes: [{name: shared, persistentVolumeClaim: {claimName: ${claim}}}]
                  containers: [{name: nginx, volumeMounts: [{name: shared, mountPath: /shared}]}]'
expect: {fails: [question/reads]}
