# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: charts-and-operators
# Passes only the new value to an upgrade, and only rolls the guestbook back.
steps:
  - task: install
    node: {name: controlplane, command: ["helm repo add cafe https://charts.cafe.example"]}
  - node: {name: controlplane, command: ["helm install web cafe/nginx --version 1.0.0 --set replicaCount=2"]}
  - task: upgrade
    node: {name: controlplane, command: ["helm upgrade web cafe/nginx --version 1.1.0 --set service.type=NodePort"]}
  - task: rollback
    node: {name: controlplane, command: ["helm upgrade web cafe/nginx --reuse-values --set image.tag=1.82"]}
  - node: {name: controlplane, command: ["helm rollback web 2"]}
  - task: operator
    node: {name: controlplane, command: ["helm install boards cafe/board-operator -n operators --create-namespace"]}
  - node:
      name: controlplane
      command:
        - |
          cat > counter.yaml <<END
          apiVersion: cafe.example.com/v1
          kind: Board
          metadata: {name: counter}
          spec: {text: Fresh scones}
          END
          kubectl apply -f counter.yaml
  - task: reconcile
    apply:
      manifest:
        apiVersion: cafe.example.com/v1
        kind: Board
        metadata: {name: counter}
        spec: {text: Fresh scones, screens: 3}
  - task: your-turn
    node: {name: controlplane, command: ["helm rollback guests 2 -n ${namespace}"]}
expect: {fails: [upgrade/upgraded, rollback/back, your-turn/restored]}
