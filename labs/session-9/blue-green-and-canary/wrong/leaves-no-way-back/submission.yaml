# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: blue-green-and-canary
# Deletes the blue pods at the switch, and then sends all orders to the canary.
steps:
  - task: green
    apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: menu-green}
        spec:
          replicas: 3
          selector: {matchLabels: {app: menu, track: green}}
          template:
            metadata: {labels: {app: menu, track: green}}
            spec: {containers: [{name: menu, image: "cafe/menu:2.0"}]}
  - kubectl: expose deployment menu-green --name=preview --port=80 --target-port=8080
  - {task: switch, kubectl: "set selector service menu app=menu,track=green"}
  - kubectl: delete deployment menu-blue
  - {task: your-turn, kubectl: set selector service orders -n counter track=canary}
answers: {stable: 19}
expect: {fails: [switch/standby, canary/runs, your-turn/serves]}
