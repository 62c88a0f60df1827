# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: final-exam
# Grants access in kube-system, changes web's probe, cordons worker1 for a while, and removes the labels of the shop pods
# instead of moving them.
steps:
  - task: access
    kubectl: create clusterrole lister --verb=list --resource=${resource}
  - kubectl: create clusterrole progress --verb=patch --resource=configmaps --resource-name=progress
  - kubectl: create rolebinding lister -n task3 --clusterrole=lister --serviceaccount=task3:robot
  - kubectl: create rolebinding progress -n task3 --clusterrole=progress --serviceaccount=task3:robot
  - kubectl: create rolebinding lister -n kube-system --clusterrole=lister --serviceaccount=task3:robot
  - kubectl: create rolebinding progress -n kube-system --clusterrole=progress --group=system:serviceaccounts
  - {task: controllers, kubectl: "set env deployment/web -n task4 STYLE- FORMAT=v${v4b}"}
  - patch: {kind: Deployment, namespace: task4, name: web, patch: {spec: {paused: false, template: {spec: {containers: [{name: web, readinessProbe: {periodSeconds: 1}}]}}}}}
  - {task: nodes, kubectl: cordon worker1}
  - patch:
      kind: Deployment
      namespace: task5
      name: report
      patch: {spec: {template: {spec: {nodeSelector: null, tolerations: [{operator: Exists, key: pool}], containers: [{name: report, resources: {requests: {cpu: 100m}}}]}}}}
  - wait: 5s
  - kubectl: uncordon worker1
  - {task: operations, kubectl: "cordon ${node}"}
  - kubectl: label pods --all -n task6 app-
expect:
  fails:
    [architecture/events, architecture/nodes, etcd/restored, etcd/writes, etcd/removed, access/one-namespace, access/same-name,
     access/no-secrets, controllers/rolled-back, controllers/retired, nodes/same-nodes, nodes/ready, operations/empty, operations/who]
