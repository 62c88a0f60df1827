apiVersion: apps/v1
kind: DaemonSet
metadata: {name: recorder}
spec:
  selector: {matchLabels: {app: recorder}}
  template:
    metadata: {labels: {app: recorder}}
    spec:
      tolerations: [{operator: Exists}]
      containers: [{name: main, image: nginx, volumeMounts: [{name: data, mountPath: /data}]}]
      volumes: [{name: data, csi: {driver: hostpath.csi.k8s.io}}]
