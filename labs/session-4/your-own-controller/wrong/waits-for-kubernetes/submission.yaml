# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: your-own-controller
# Believes that Kubernetes knows what a Website is as soon as the kind exists.
steps:
  - task: run
    apply: {manifest: {apiVersion: example.com/v1, kind: Website, metadata: {name: shop}, spec: {replicas: 2}}}
  - wait: 60s
  - {scale: {kind: Website, name: shop, replicas: 4}}
  - wait: 60s
  - {task: remove, delete: {kind: Website, name: shop}}
answers: {who: garbage-collector}
expect: {fails: [run/deleted, remove/by-itself, your-turn/served]}
