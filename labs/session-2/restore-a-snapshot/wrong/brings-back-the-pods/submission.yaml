# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: restore-a-snapshot
# Believes that the pods are the application, and forgets the Deployment.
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
        apiVersion: v1
        kind: Pod
        metadata: {name: web-5f84b7585b-nhgzf, namespace: shop, labels: {app: web}}
        spec: {containers: [{name: web, image: "nginx:1.27"}]}
answers: {price: "4500"}
expect: {fails: [recover/created, your-turn/repaired]}
