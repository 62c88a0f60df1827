# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: share-a-pod
# The shipper of the Job is a plain init container, and that of the till reads the wrong volume.
steps:
  - task: sidecar
    apply:
      manifest:
        apiVersion: batch/v1
        kind: Job
        metadata: {name: payroll}
        spec:
          template:
            spec:
              restartPolicy: Never
              volumes: [{name: logs, emptyDir: {}}]
              initContainers: [{name: shipper, image: cafe/shipper, volumeMounts: [{name: logs, mountPath: /logs}]}]
              containers: [{name: main, image: cafe/payroll, volumeMounts: [{name: logs, mountPath: /logs}]}]
  - task: your-turn
    patch:
      kind: Deployment
      name: till
      patch:
        spec:
          template:
            spec:
              volumes: [{name: prices, emptyDir: {}}]
              initContainers:
                - {name: prices, image: cafe/prices, volumeMounts: [{name: prices, mountPath: /out}]}
                - {name: shipper, image: cafe/shipper, restartPolicy: Always, volumeMounts: [{name: prices, mountPath: /logs}]}
              containers: [{name: till, volumeMounts: [{name: prices, mountPath: "/srv/${branch}"}]}]
expect: {fails: [init/served, scratch/restarted, sidecar/done, your-turn/shipped]}
