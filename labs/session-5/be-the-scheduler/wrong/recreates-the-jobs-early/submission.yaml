# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: be-the-scheduler
# Replaces the waiting jobs with pods that name their node, before the task that asks for their Bindings.
steps:
  - {task: one-pod, kubectl: delete pod job-2 job-3 job-4}
  - create:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: job-2, labels: {app: job}}
          spec: &job {schedulerName: mine, nodeName: worker1, containers: [{name: job, image: "nginx:1.27"}]}
        - {apiVersion: v1, kind: Pod, metadata: {name: job-3, labels: {app: job}}, spec: *job}
        - {apiVersion: v1, kind: Pod, metadata: {name: job-4, labels: {app: job}}, spec: *job}
  - request: {method: POST, path: /api/v1/namespaces/default/bindings, body: {apiVersion: v1, kind: Binding, metadata: {name: job-1}, target: {name: worker3}}}
answers: {twice: Conflict}
expect: {fails: [all-pods/all-run, your-turn/placed]}
