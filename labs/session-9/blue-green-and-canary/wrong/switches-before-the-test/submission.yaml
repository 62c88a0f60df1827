# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: blue-green-and-canary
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
  - kubectl: set selector service menu app=menu,track=green
  - kubectl: expose deployment menu-green --name=preview --port=80 --target-port=8080
answers: {stable: 19}
expect: {fails: [green/preview, canary/runs, your-turn/serves]}
