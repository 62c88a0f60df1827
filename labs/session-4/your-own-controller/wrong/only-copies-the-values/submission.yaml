# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: your-own-controller
# Creates the objects without owners, and overlooks the object of a Tenant that was only a test.
steps:
  - task: run
    apply: {manifest: {apiVersion: example.com/v1, kind: Website, metadata: {name: shop}, spec: {replicas: 2}}}
  - answer: {id: who, value: {cel: site.metadata.uid, objects: {site: {kind: Website, name: shop}}}}
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: shop
          ownerReferences: [{apiVersion: example.com/v1, kind: Website, name: shop, uid: "${answers.who}"}]
        spec:
          replicas: 2
          selector: {matchLabels: {website: shop}}
          template:
            metadata: {labels: {website: shop}}
            spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - {scale: {kind: Website, name: shop, replicas: 4}}
  - delete: {kind: Deployment, name: shop}
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: shop
          ownerReferences: [{apiVersion: example.com/v1, kind: Website, name: shop, uid: "${answers.who}"}]
        spec:
          replicas: 4
          selector: {matchLabels: {website: shop}}
          template:
            metadata: {labels: {website: shop}}
            spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - {task: remove, delete: {kind: Website, name: shop}}
  - answer: {id: who, value: garbage-collector}
  - task: your-turn
    kubectl: delete configmap,service ${departed} -n mall --ignore-not-found
  - apply: {manifest: {apiVersion: example.com/v1, kind: Tenant, metadata: {name: tea, namespace: mall}, spec: {theme: green, host: tea.example}}}
  - kubectl: run controller --image bitnami/kubectl --command -- sleep infinity
  - kubectl: wait --for=condition=Ready pod/controller
  - only: {field: theme}
    exec:
      pod: controller
      command: [sh]
      stdin: |
        kubectl get tenants -n mall -o go-template='{{range .items}}
        ---
        apiVersion: v1
        kind: ConfigMap
        metadata:
          name: {{.metadata.name}}
        data: {theme: {{.spec.theme}}}
        {{end}}' | kubectl apply -n mall -f -
  - only: {field: host}
    exec:
      pod: controller
      command: [sh]
      stdin: |
        kubectl get tenants -n mall -o go-template='{{range .items}}
        ---
        apiVersion: v1
        kind: Service
        metadata:
          name: {{.metadata.name}}
        spec: {type: ExternalName, externalName: {{.spec.host}}}
        {{end}}' | kubectl apply -n mall -f -
  - kubectl: delete tenant tea -n mall
expect: {fails: [your-turn/owned, your-turn/tidy]}
