# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: your-own-controller
# Believes that the Deployment belongs to the Website because they have the same name.
steps:
  - task: run
    apply: {manifest: {apiVersion: example.com/v1, kind: Website, metadata: {name: shop}, spec: {replicas: 2}}}
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: shop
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
        spec:
          replicas: 4
          selector: {matchLabels: {website: shop}}
          template:
            metadata: {labels: {website: shop}}
            spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - {task: remove, delete: {kind: Website, name: shop}}
answers: {who: garbage-collector}
expect: {fails: [run/repaired, remove/by-itself, your-turn/served]}
