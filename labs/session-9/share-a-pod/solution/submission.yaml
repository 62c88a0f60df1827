# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: share-a-pod
steps:
  - task: init
    apply:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: menu}
        spec:
          volumes: [{name: pages, emptyDir: {}}]
          initContainers: [{name: render, image: cafe/render, volumeMounts: [{name: pages, mountPath: /out}]}]
          containers: [{name: web, image: nginx, volumeMounts: [{name: pages, mountPath: /usr/share/nginx/html}]}]
  - {task: scratch, kubectl: exec menu -c web -- nginx -s stop}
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
              volumes: [{name: prices, emptyDir: {}}, {name: logs, emptyDir: {}}]
              initContainers:
                - {name: prices, image: cafe/prices, volumeMounts: [{name: prices, mountPath: /out}]}
                - {name: shipper, image: cafe/shipper, restartPolicy: Always, volumeMounts: [{name: logs, mountPath: /logs}]}
              containers:
                - name: till
                  volumeMounts: [{name: prices, mountPath: "/srv/${branch}"}, {name: logs, mountPath: "/var/log/${branch}"}]
answers: {runs: 1}
