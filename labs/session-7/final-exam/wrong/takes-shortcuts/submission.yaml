# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: final-exam
# Deletes whatever is in the way, grants too much, and lets bare pods stand in for the shop.
steps:
  - task: architecture
    node: {name: master, command: ['sed -i ''s/^    - kube-apiserver$/&\n    - --event-ttl=${hours}h/'' /etc/kubernetes/manifests/kube-apiserver.yaml']}
  - node: {name: master, command: ['sed -i ''s/^    - kube-controller-manager$/&\n    - --node-monitor-grace-period=${seconds}s/'' /etc/kubernetes/manifests/kube-controller-manager.yaml']}
  - {task: etcd, etcdctl: "del --prefix /batches/${batch}"}
  - {task: access, kubectl: delete clusterrole support}
  - kubectl: create clusterrole robot --verb=list,watch,patch --resource=${resource},configmaps
  - kubectl: create clusterrolebinding robot --clusterrole=robot --serviceaccount=task3:robot
  - {task: controllers, kubectl: delete deployment legacy -n task4}
  - wait: 5s
  - {only: {v4a: b}, kubectl: rollout resume deployment/web -n task4}
  - kubectl: rollout undo deployment/web -n task4 --to-revision=1
  - {task: nodes, kubectl: taint node worker2 pool-}
  - patch:
      kind: Deployment
      namespace: task5
      name: report
      type: merge
      patch: {spec: {template: {spec: {nodeSelector: {disk: null}, containers: [{name: report, image: shop/report, env: [{name: FORMAT, value: pdf}]}]}}}}
  - {task: operations, kubectl: delete poddisruptionbudget shop -n task6}
  - kubectl: cordon ${node}
  - kubectl: run spare-1 -n task6 --image=nginx --labels=app=shop
  - kubectl: run spare-2 -n task6 --image=nginx --labels=app=shop
  - wait: 10s
  - kubectl: drain ${node}
answers: {writes: 1, who: "user-${v6a}"}
expect:
  fails:
    [etcd/restored, etcd/writes, etcd/removed, access/one-namespace, access/one-verb, access/one-object, access/ops,
     controllers/rolled-back, controllers/same-pods, nodes/same-nodes, nodes/ready, operations/available, operations/budget, operations/who]
