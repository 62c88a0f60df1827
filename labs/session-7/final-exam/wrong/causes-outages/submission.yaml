# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: final-exam
# Tries only two tasks: gives the second flag to the scheduler as well, and scales web to zero for the rollback.
steps:
  - task: architecture
    node: {name: master, command: ['sed -i ''s/^    - kube-apiserver$/&\n    - --event-ttl=${hours}h/'' /etc/kubernetes/manifests/kube-apiserver.yaml']}
  - node: {name: master, command: ['sed -i ''s/^    - kube-controller-manager$/&\n    - --node-monitor-grace-period=${seconds}s/'' /etc/kubernetes/manifests/kube-controller-manager.yaml']}
  - node: {name: master, command: ['sed -i ''s/^    - kube-scheduler$/&\n    - --node-monitor-grace-period=${seconds}s/'' /etc/kubernetes/manifests/kube-scheduler.yaml']}
  - {task: controllers, kubectl: scale deployment web -n task4 --replicas=0}
  - wait: 5s
  - {only: {v4a: b}, kubectl: rollout resume deployment/web -n task4}
  - kubectl: rollout undo deployment/web -n task4 --to-revision=2
  - kubectl: scale deployment web -n task4 --replicas=2
expect:
  fails:
    [architecture/healthy, etcd/restored, etcd/writes, etcd/removed, access/lists, access/patches, access/no-secrets,
     controllers/available, controllers/retired, nodes/scheduled, nodes/ready, operations/empty, operations/who]
