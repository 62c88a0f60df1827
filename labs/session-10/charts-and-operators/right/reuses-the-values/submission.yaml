# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: charts-and-operators
# Keeps values with --reuse-values, and recovers the lost ones with a rollback.
steps:
  - task: install
    node: {name: controlplane, command: ["helm repo add cafe https://charts.cafe.example && helm upgrade --install web cafe/nginx --version 1.0.0 --set replicaCount=2"]}
  - task: upgrade
    node: {name: controlplane, command: ["helm upgrade web cafe/nginx --reuse-values --set service.type=NodePort"]}
  - task: rollback
    node: {name: controlplane, command: ["helm upgrade web cafe/nginx --reuse-values --set image.tag=1.82"]}
  - node: {name: controlplane, command: ["helm rollback web"]}
  - task: operator
    node: {name: controlplane, command: ["helm install boards cafe/board-operator -n operators --create-namespace"]}
  - apply:
      manifest:
        apiVersion: cafe.example.com/v1
        kind: Board
        metadata: {name: counter}
        spec: {text: Fresh scones, screens: 2}
  - task: reconcile
    apply:
      manifest:
        apiVersion: cafe.example.com/v1
        kind: Board
        metadata: {name: counter}
        spec: {text: Fresh scones, screens: 3}
  - task: your-turn
    node: {name: controlplane, command: ["helm rollback guests 2 -n ${namespace}"]}
  - node: {name: controlplane, command: ["helm upgrade guests cafe/guestbook -n ${namespace} --reuse-values --set replicaCount=3"]}
