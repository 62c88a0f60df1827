# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: blue-green-and-canary
# Patches the selector, deletes the blue Deployment, and creates the colleague's canary again without a probe.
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
  - kubectl: create service clusterip preview --tcp=80:8080
  - kubectl: set selector service preview track=green
  - {task: switch, patch: {kind: Service, name: menu, patch: {spec: {selector: {track: green}}}}}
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
  - kubectl: delete deployment menu-blue
  - patch: {kind: Service, name: menu, patch: {spec: {selector: {track: null}}}}
  - {task: your-turn, kubectl: delete deployment orders-canary -n counter}
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: orders-canary, namespace: counter}
        spec:
          selector: {matchLabels: {app: orders, track: canary}}
          template:
            metadata: {labels: {app: orders, track: canary}}
            spec: {containers: [{name: orders, image: "cafe/orders:2.0"}]}
  - kubectl: set selector service orders -n counter app=orders
  - {task: your-turn, only: {share: 20}, kubectl: scale deployment orders-stable -n counter --replicas=4}
  - {task: your-turn, only: {share: 40}, kubectl: scale deployment orders-canary -n counter --replicas=2}
  - {task: your-turn, only: {share: 40}, kubectl: scale deployment orders-stable -n counter --replicas=3}
  - {task: your-turn, only: {share: 60}, kubectl: scale deployment orders-canary -n counter --replicas=3}
  - {task: your-turn, only: {share: 60}, kubectl: scale deployment orders-stable -n counter --replicas=2}
answers: {stable: 19}
