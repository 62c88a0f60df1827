# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: charts-and-operators
# Changes the type of the Service with kubectl, so the release does not have it.
steps:
  - task: install
    node: {name: controlplane, command: ["helm install web /opt/charts/nginx-1.0.0.tgz --set replicaCount=2"]}
  - task: upgrade
    node: {name: controlplane, command: ["helm upgrade web /opt/charts/nginx-1.1.0.tgz --reuse-values"]}
  - patch: {kind: Service, name: web-nginx, patch: {spec: {type: NodePort}}}
  - task: rollback
    node: {name: controlplane, command: ["helm upgrade web /opt/charts/nginx-1.1.0.tgz --reuse-values --set image.tag=1.82"]}
  - node: {name: controlplane, command: ["helm rollback web 2"]}
  - task: operator
    node: {name: controlplane, command: ["helm install boards /opt/charts/board-operator-1.0.0.tgz -n operators --create-namespace"]}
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
    node: {name: controlplane, command: ["helm get values guests -n ${namespace} --revision 2 -o yaml > guests.yaml"]}
  - node: {name: controlplane, command: ["helm upgrade guests /opt/charts/guestbook-1.0.0.tgz -n ${namespace} -f guests.yaml --set replicaCount=3"]}
expect: {fails: [upgrade/upgraded, rollback/recorded]}
