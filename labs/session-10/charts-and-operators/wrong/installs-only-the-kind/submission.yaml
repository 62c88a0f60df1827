# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: charts-and-operators
# Without the controller, the cluster only stores the Board.
steps:
  - task: install
    node: {name: controlplane, command: ["helm repo add cafe https://charts.cafe.example"]}
  - node: {name: controlplane, command: ["helm install web cafe/nginx --version 1.0.0 --set replicaCount=2"]}
  - task: upgrade
    node: {name: controlplane, command: ["helm upgrade web cafe/nginx --version 1.1.0 --set replicaCount=2,service.type=NodePort"]}
  - task: rollback
    node: {name: controlplane, command: ["helm upgrade web cafe/nginx --reuse-values --set image.tag=1.82"]}
  - node: {name: controlplane, command: ["helm rollback web 2"]}
  - task: operator
    node: {name: controlplane, command: ["helm show crds cafe/board-operator | kubectl apply -f -"]}
  - wait: 2s
  - apply:
      manifest:
        apiVersion: cafe.example.com/v1
        kind: Board
        metadata: {name: counter}
        spec: {text: Fresh scones}
  - task: reconcile
    apply:
      manifest:
        apiVersion: cafe.example.com/v1
        kind: Board
        metadata: {name: counter}
        spec: {text: Fresh scones, screens: 3}
  - task: your-turn
    node: {name: controlplane, command: ["helm get values guests -n ${namespace} --revision 2 -o yaml > guests.yaml"]}
  - node: {name: controlplane, command: ["helm upgrade guests cafe/guestbook -n ${namespace} -f guests.yaml --set replicaCount=3"]}
expect: {fails: [operator/runs, reconcile/three]}
