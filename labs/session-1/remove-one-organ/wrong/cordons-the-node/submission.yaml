# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: remove-one-organ
# Keeps pods off the node while the scheduler is running.
steps:
  - {task: no-controller-manager, stop: controllerManager/0}
  - kubectl: create deployment without-controller-manager --image=nginx
  - wait: 10s
  - start: controllerManager/0
  - wait: 30s
  - {task: no-scheduler, stop: scheduler/0}
  - kubectl: create deployment without-scheduler --image=nginx
  - wait: 10s
  - start: scheduler/0
  - wait: 30s
  - {task: no-kubelet, stop: kubelet/worker1}
  - kubectl: create deployment without-kubelet --image=nginx
  - wait: 10s
  - start: kubelet/worker1
  - wait: 20s
  - {task: no-api-server, stop: apiServer/0}
  - kubectl: create deployment without-api-server --image=nginx
  - wait: 10s
  - start: apiServer/0
  - wait: 20s
  - {task: no-etcd, stop: etcd/etcd1}
  - kubectl: create deployment without-etcd --image=nginx --request-timeout=10s
  - wait: 10s
  - start: etcd/etcd1
  - wait: 20s
  - task: whole-again
    kubectl: create deployment whole --image=nginx --replicas=3
  - task: your-turn
    kubectl: scale deployment frozen --replicas=${running}
  - wait: 10s
  - stop: kubelet/worker1
  - kubectl: scale deployment frozen --replicas=${withNode}
  - wait: 2s
  - kubectl: cordon worker1
  - kubectl: scale deployment frozen --replicas=${created}
  - wait: 2s
  - stop: controllerManager/0
  - kubectl: scale deployment frozen --replicas=${replicas}
answers:
  without-controller-manager: deployment
  without-scheduler: pending
  without-kubelet: assigned
  without-api-server: nothing
  without-etcd: nothing
expect: {fails: [your-turn/may-change]}
