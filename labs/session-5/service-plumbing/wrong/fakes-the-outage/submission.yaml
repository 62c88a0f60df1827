# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: service-plumbing
# Cuts shop1 off with a policy, and makes the Service depend on a label that only the present stock pod has.
steps:
  - task: kill
    create:
      manifest: {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}, spec: {podSelector: {}}}
  - wait: 15s
  - kubectl: delete networkpolicy closed
  - {task: repair, kubectl: delete pods -l app=cart}
  - {task: your-turn, kubectl: -n warehouse label pods -l role=server works=yes}
  - patch:
      kind: Service
      namespace: warehouse
      name: stock
      patch: {spec: {selector: {works: "yes"}, internalTrafficPolicy: Cluster, ports: [{port: 80, targetPort: 8080}]}}
expect: {fails: [kill/replaced, your-turn/lasting]}
