# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: restore-a-snapshot
# Restores the ReplicaSet and a pod as well, and types in a price that the backup does not have.
steps:
  - {task: accident, etcdctl: snapshot save backup.db}
  - patch: {kind: ConfigMap, name: prices, namespace: shop, patch: {data: {coffee: "5000"}}}
  - delete: {kind: Namespace, name: shop}
  - {task: recover, kubectl: create namespace shop}
  - kubectl: -n shop create configmap prices --from-literal=coffee=5000
  - kubectl: -n shop create deployment web --image=nginx:1.27 --replicas=2
  - kubectl: -n shop expose deployment web --port=80
  - create:
      manifest:
        apiVersion: apps/v1
        kind: ReplicaSet
        metadata: {name: web-5f84b7585b, namespace: shop, labels: {app: web}}
        spec:
          selector: {matchLabels: {app: web}}
          template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "nginx:1.27"}]}}
  - kubectl: -n shop run web-5f84b7585b-nhgzf --image=nginx:1.27 --labels=app=web
answers: {price: "5000"}
expect: {fails: [recover/own-replica-set, recover/own-pods, recover/prices, your-turn/repaired]}
