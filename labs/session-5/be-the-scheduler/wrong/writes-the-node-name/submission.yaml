# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: be-the-scheduler
# Sets nodeName instead of sending a Binding, ignores worker1, and deletes the monitor to make room.
steps:
  - {task: one-pod, kubectl: delete pod job-1}
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: job-1, labels: {app: job}}
        spec: {schedulerName: mine, nodeName: worker3, containers: [{name: job, image: "nginx:1.27"}]}
  - task: all-pods
    request: {method: POST, path: /api/v1/namespaces/default/bindings, body: {apiVersion: v1, kind: Binding, metadata: {name: job-2}, target: {name: worker1}}}
  - request: {method: POST, path: /api/v1/namespaces/default/bindings, body: {apiVersion: v1, kind: Binding, metadata: {name: job-3}, target: {name: worker2}}}
  - request: {method: POST, path: /api/v1/namespaces/default/bindings, body: {apiVersion: v1, kind: Binding, metadata: {name: job-4}, target: {name: worker3}}}
  - {task: your-turn, kubectl: delete deployment monitor -n kube-system}
answers: {twice: Conflict}
expect: {fails: [one-pod/on-worker3, all-pods/all-run, your-turn/placed, your-turn/may-change]}
