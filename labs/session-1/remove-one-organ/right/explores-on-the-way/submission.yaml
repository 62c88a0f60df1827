# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: remove-one-organ
# Uses its own labels and more replicas, corrects a mistake, repeats a failed request, and deletes a pod.
steps:
  - {task: no-controller-manager, stop: controllerManager/0}
  - kubectl: create deployment without-controller-manager --image=httpd --replicas=2
  - wait: 2s
  - {task: no-scheduler, start: controllerManager/0}
  - wait: 20s
  - stop: scheduler/0
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-scheduler}
        spec:
          selector: {matchLabels: {experiment: second}}
          template:
            metadata: {labels: {experiment: second}}
            spec: {containers: [{name: main, image: nginx}]}
  - wait: 2s
  - {task: no-kubelet, start: scheduler/0}
  - wait: 20s
  - stop: kubelet/worker1
  - kubectl: create deployment without-kubelet --image=nginx
  - wait: 2s
  - {task: no-api-server, start: kubelet/worker1}
  - stop: apiServer/0
  - wait: 2s
  - start: apiServer/0
  - wait: 5s
  - kubectl: create deployment without-api-server --image=nginx
  - {task: no-etcd, kubectl: create deployment without-etcd --image=nginx}
  - kubectl: delete deployment without-etcd
  - stop: etcd/etcd1
  - wait: 2s
  - start: etcd/etcd1
  - wait: 20s
  - {task: whole-again, kubectl: create deployment whole --image=nginx --replicas=3}
  - task: your-turn
    kubectl: scale deployment frozen --replicas=${running}
  - wait: 5s
  - delete: {kind: Pod, labelSelector: app=frozen}
  - wait: 10s
  - stop: kubelet/worker1
  - kubectl: scale deployment frozen --replicas=${withNode}
  - wait: 2s
  - stop: scheduler/0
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
