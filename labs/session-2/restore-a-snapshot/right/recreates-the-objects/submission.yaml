# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: restore-a-snapshot
# Runs a debug pod with the shop's label, and repeats the lost change of the price. Later recreates both objects, with the new number of replicas.
steps:
  - {task: accident, etcdctl: snapshot save backup.db}
  - patch: {kind: ConfigMap, name: prices, namespace: shop, patch: {data: {coffee: "5000"}}}
  - delete: {kind: Namespace, name: shop}
  - task: recover
    create: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: shop}}}
  - create:
      manifest:
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: prices, namespace: shop}
        data: {coffee: "4500"}
  - create:
      manifest:
        apiVersion: v1
        kind: Service
        metadata: {name: web, namespace: shop}
        spec: {selector: {app: web}, ports: [{port: 80}]}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, namespace: shop, labels: {app: web}}
        spec:
          replicas: 2
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - kubectl: -n shop run debug --labels=app=web --image=busybox -- sleep 3600
  - wait: 1s
  - kubectl: -n shop delete pod debug --wait=false
  - patch: {kind: ConfigMap, name: prices, namespace: shop, patch: {data: {coffee: "5000"}}}
  - {task: your-turn, kubectl: "-n shop delete deployment,service web"}
  - kubectl: -n shop create deployment web --image=nginx:1.27 --replicas=3
  - kubectl: -n shop expose deployment web --port=80
answers: {price: "4500"}
