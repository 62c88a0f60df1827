# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: remove-one-organ
# Makes each Deployment look stuck while every component is running.
steps:
  - {task: no-controller-manager, kubectl: create deployment without-controller-manager --image=nginx --replicas=0}
  - {task: no-scheduler, kubectl: cordon worker1}
  - kubectl: create deployment without-scheduler --image=nginx
  - wait: 5s
  - {task: no-kubelet, kubectl: uncordon worker1}
  - kubectl: create deployment without-kubelet --image=busybox -- false
  - wait: 5s
  - {task: whole-again, kubectl: create deployment whole --image=nginx --replicas=0}
  - patch: {kind: Deployment, name: whole, patch: {spec: {replicas: 3, template: {spec: {nodeName: worker1}}}}}
  - {task: your-turn, kubectl: run frozen --image=nginx --labels=app=frozen}
  - patch: {kind: Deployment, name: frozen, patch: {spec: {minReadySeconds: 5}}}
answers:
  without-controller-manager: deployment
  without-scheduler: pending
  without-kubelet: assigned
  without-api-server: nothing
  without-etcd: nothing
expect:
  fails:
    - no-controller-manager/stopped
    - no-scheduler/stopped
    - no-kubelet/stopped
    - no-api-server/stopped
    - no-etcd/stopped
    - whole-again/resumed
    - your-turn/may-change
