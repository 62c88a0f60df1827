# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: be-the-scheduler
# Believes that the default scheduler eventually picks up the other pods, once the node is uncordoned.
steps:
  - task: one-pod
    request:
      method: POST
      path: /api/v1/namespaces/default/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: job-1}, target: {kind: Node, name: worker3}}
  - {task: all-pods, patch: {kind: Node, name: worker3, patch: {spec: {unschedulable: false}}}}
  - fastForward: 10m
answers: {twice: NotFound}
expect: {fails: [one-pod/twice, all-pods/all-run, your-turn/placed]}
