# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: be-the-scheduler
# Uncordons worker3 for the binding, and cordons it again.
steps:
  - {task: one-pod, kubectl: uncordon worker3}
  - request: {method: POST, path: /api/v1/namespaces/default/bindings, body: {apiVersion: v1, kind: Binding, metadata: {name: job-1}, target: {name: worker3}}}
  - wait: 1s
  - kubectl: cordon worker3
answers: {twice: Conflict}
expect: {fails: [one-pod/cordoned, all-pods/all-run, your-turn/placed]}
