# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: restore-a-snapshot
# Recreates both objects as they are in the backup, and loses the third replica.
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
  - {task: your-turn, kubectl: "-n shop delete deployment,service web"}
  - kubectl: -n shop create deployment web --image=nginx:1.27 --replicas=2
  - kubectl: -n shop expose deployment web --port=80
answers: {price: "4500"}
expect: {fails: [your-turn/kept]}
