# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leader-election
# Believes that one of the other two takes over immediately.
steps:
  - fault: {id: frozen, pause: controllerManager/leader}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - fastForward: 20s
  - heal: frozen
  - scale: {kind: Deployment, name: web, replicas: 4}
  - fastForward: 15s
answers: {seconds: 0, refused: 409}
expect: {fails: [race/seconds, your-turn/leaders]}
