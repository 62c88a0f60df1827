# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: boot-the-textbook
# Believes that a cluster of three machines survives the loss of one.
steps:
  - task: plug
    create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: shop}
        spec:
          selector: {matchLabels: {app: shop}}
          template:
            metadata: {labels: {app: shop}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - fault: {id: plug, powerOff: node/master1}
answers: {defects: [etcd, names], address: 10.96.0.1}
expect: {fails: [plug/servers, your-turn/complete]}
