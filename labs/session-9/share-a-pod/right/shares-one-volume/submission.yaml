# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: share-a-pod
# Uses one volume for both purposes, in memory, and runs the shipper of the till as an ordinary container.
steps:
  - task: init
    apply:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: menu}
        spec:
          volumes: [{name: pages, emptyDir: {medium: Memory}}]
          initContainers: [{name: render, image: cafe/render, volumeMounts: [{name: pages, mountPath: /out}]}]
          containers: [{name: web, image: nginx, volumeMounts: [{name: pages, mountPath: /usr/share/nginx/html}]}]
  - {task: scratch, kubectl: exec menu -c web -- nginx -s quit}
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
              volumes: [{name: logs, emptyDir: {medium: Memory}}]
              initContainers: [{name: shipper, image: cafe/shipper, restartPolicy: Always, volumeMounts: [{name: logs, mountPath: /logs}]}]
              containers: [{name: main, image: cafe/payroll, volumeMounts: [{name: logs, mountPath: /logs}]}]
  - task: your-turn
    patch:
      kind: Deployment
      name: till
      patch:
        spec:
          template:
            spec:
              volumes: [{name: shared, emptyDir: {medium: Memory}}]
              initContainers: [{name: setup, image: cafe/prices, volumeMounts: [{name: shared, mountPath: /out}]}]
              containers:
                - {name: shipper, image: cafe/shipper, volumeMounts: [{name: shared, mountPath: /logs, readOnly: true}]}
                - name: till
                  volumeMounts: [{name: shared, mountPath: "/srv/${branch}"}, {name: shared, mountPath: "/var/log/${branch}/"}]
answers: {runs: 1}
