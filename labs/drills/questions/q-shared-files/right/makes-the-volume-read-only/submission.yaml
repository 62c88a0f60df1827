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
      spec: {storageClassName: ${class}, volumeName: ${class}-2, accessModes: [ReadWriteMany], resources: {requests: {storage: ${size}Gi}}}
  - node:
      name: controlplane
      command:
        - |
          for pair in editor:false site:true; do
            kubectl patch deployment $${pair%:*} -n ${ns} -p "
              spec:
                template:
                  spec:
                    volumes: [{name: files, persistentVolumeClaim: {claimName: ${claim}, readOnly: $${pair#*:}}}]
                    containers: [{name: nginx, volumeMounts: [{name: files, mountPath: /shared}]}]"
          done
