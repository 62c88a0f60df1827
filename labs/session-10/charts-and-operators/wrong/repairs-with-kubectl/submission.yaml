# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: charts-and-operators
# Changes the Deployments, and not the releases or the Board that they come from.
steps:
  - task: install
    node: {name: controlplane, command: ["helm repo add cafe https://charts.cafe.example"]}
  - node: {name: controlplane, command: ["helm install web cafe/nginx --version 1.0.0 --set replicaCount=2"]}
  - task: upgrade
    node: {name: controlplane, command: ["helm upgrade web cafe/nginx --version 1.1.0 --set replicaCount=2,service.type=NodePort"]}
  - task: rollback
    node: {name: controlplane, command: ["helm upgrade web cafe/nginx --reuse-values --set image.tag=1.82"]}
  - wait: 5s
  - kubectl: rollout undo deployment web-nginx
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
    kubectl: scale deployment counter --replicas=3
  - task: your-turn
    node: {name: controlplane, command: ["helm rollback guests 2 -n ${namespace}"]}
  - kubectl: scale deployment guests-web -n ${namespace} --replicas=3
expect: {fails: [rollback/recorded, reconcile/three, your-turn/recorded]}
