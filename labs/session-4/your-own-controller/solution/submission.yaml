# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: your-own-controller
# These steps do the work of controller.sh by hand. The uid of the Website is kept in the answer `who` until the question is
# answered. In the last task, a pod provides the shell for one pass of the loop.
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
          ownerReferences: [{apiVersion: example.com/v1, kind: Tenant, name: {{.metadata.name}}, uid: {{.metadata.uid}}}]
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
          ownerReferences: [{apiVersion: example.com/v1, kind: Tenant, name: {{.metadata.name}}, uid: {{.metadata.uid}}}]
        spec: {type: ExternalName, externalName: {{.spec.host}}}
        {{end}}' | kubectl apply -n mall -f -
equivalent:
  - mutants: [step-3.apply.manifest.spec.template.spec.containers.0.image]
    because: {en: Any image that starts successfully will do., ko: 실행되는 이미지라면 무엇이든 됩니다.}
  - mutants: [step-1.apply.manifest.spec.replicas]
    because: {en: The Website is scaled later., ko: Website의 레플리카 수는 나중에 바뀝니다.}
