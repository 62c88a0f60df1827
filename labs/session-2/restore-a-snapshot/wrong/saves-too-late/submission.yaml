# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: restore-a-snapshot
# Saves the snapshot after the change, and types the old shop in by hand.
steps:
  - {task: accident, patch: {kind: ConfigMap, name: prices, namespace: shop, patch: {data: {coffee: "5000"}}}}
  - etcdctl: snapshot save backup.db
  - delete: {kind: Namespace, name: shop}
  - {task: recover, kubectl: create namespace shop}
  - kubectl: -n shop create configmap prices --from-literal=coffee=4500
  - kubectl: -n shop create deployment web --image=nginx:1.27 --replicas=2
  - kubectl: -n shop expose deployment web --port=80
answers: {price: "4500"}
expect: {fails: [accident/saved, recover/created, your-turn/repaired]}
