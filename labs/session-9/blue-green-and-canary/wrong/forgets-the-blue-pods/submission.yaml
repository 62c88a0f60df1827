# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: blue-green-and-canary
# Selects app=menu while the blue pods run, and only scales the colleague's canary.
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
  - {task: switch, kubectl: set selector service menu app=menu}
  - task: canary
    apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: menu-canary}
        spec:
          replicas: 1
          selector: {matchLabels: {app: menu, track: canary}}
          template:
            metadata: {labels: {app: menu, track: canary}}
            spec: {containers: [{name: menu, image: "cafe/menu:3.0"}]}
  - {task: your-turn, only: {share: 20}, kubectl: scale deployment orders-stable -n counter --replicas=4}
  - {task: your-turn, only: {share: 40}, kubectl: scale deployment orders-canary -n counter --replicas=2}
  - {task: your-turn, only: {share: 40}, kubectl: scale deployment orders-stable -n counter --replicas=3}
  - {task: your-turn, only: {share: 60}, kubectl: scale deployment orders-canary -n counter --replicas=3}
  - {task: your-turn, only: {share: 60}, kubectl: scale deployment orders-stable -n counter --replicas=2}
answers: {stable: 20}
expect: {fails: [switch/switched, canary/quarter, canary/stable, your-turn/serves]}
