# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: your-own-controller
# Scales the Deployment, which the controller manages. The controller would change it back.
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
  - {scale: {kind: Deployment, name: shop, replicas: 4}}
  - delete: {kind: Deployment, name: shop}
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
  - {task: remove, delete: {kind: Website, name: shop}}
  - answer: {id: who, value: garbage-collector}
expect: {fails: [run/scaled, your-turn/served]}
