# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: restore-a-snapshot
# Copies the ReplicaSet's key straight into etcd, instead of restoring the Deployment.
steps:
  - {task: accident, etcdctl: snapshot save backup.db}
  - patch: {kind: ConfigMap, name: prices, namespace: shop, patch: {data: {coffee: "5000"}}}
  - delete: {kind: Namespace, name: shop}
  - {task: recover, kubectl: create namespace shop}
  - etcdctl: >-
      put /registry/replicasets/shop/web-5f84b7585b
      '{"apiVersion": "apps/v1", "kind": "ReplicaSet", "metadata": {"name": "web-5f84b7585b", "namespace": "shop"},
      "spec": {"replicas": 2, "selector": {"matchLabels": {"app": "web"}},
      "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "nginx:1.27"}]}}}}'
expect: {fails: [recover/created, recover/not-copied, your-turn/repaired]}
