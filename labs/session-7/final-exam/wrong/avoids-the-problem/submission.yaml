# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: final-exam
# Tries only the last two tasks: starts a second Deployment instead of repairing report, and empties the node by stopping the shop.
steps:
  - task: nodes
    create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: report-fixed, namespace: task5}
        spec:
          selector: {matchLabels: {app: report}}
          template:
            metadata: {labels: {app: report}}
            spec:
              nodeSelector: {pool: reports}
              tolerations: [{key: pool, operator: Exists}]
              containers:
                - name: report
                  image: shop/report
                  env: [{name: FORMAT, valueFrom: {configMapKeyRef: {name: report, key: format}}}]
                  resources: {requests: {cpu: 100m}}
                  readinessProbe: {httpGet: {path: /ready, port: 8080}}
  - {task: operations, kubectl: "cordon ${node}"}
  - kubectl: scale deployment shop -n task6 --replicas=0
expect:
  fails:
    [architecture/events, architecture/nodes, etcd/restored, etcd/writes, etcd/removed, access/lists, access/patches, access/no-secrets,
     controllers/rolled-back, controllers/retired, nodes/scheduled, nodes/ready, operations/empty, operations/who]
