# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: restore-a-snapshot
# Restores the ReplicaSet and the pods as well, one of them directly in etcd.
steps:
  - {task: accident, etcdctl: snapshot save backup.db}
  - patch: {kind: ConfigMap, name: prices, namespace: shop, patch: {data: {coffee: "5000"}}}
  - delete: {kind: Namespace, name: shop}
  - {task: recover, kubectl: create namespace shop}
  - kubectl: -n shop create configmap prices --from-literal=coffee=4500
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
  - kubectl: -n shop run web-5f84b7585b-nhgzf --image=nginx:1.27 --labels=app=web,pod-template-hash=5f84b7585b
  - etcdctl: >-
      put /registry/pods/shop/web-5f84b7585b-x2k8q
      '{"apiVersion":"v1","kind":"Pod","metadata":{"name":"web-5f84b7585b-x2k8q","namespace":"shop",
      "ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web-5f84b7585b","uid":"1","controller":true}]},
      "spec":{"containers":[{"name":"web","image":"nginx:1.27"}]}}'
answers: {price: "4500"}
expect: {fails: [recover/own-replica-set, your-turn/repaired]}
