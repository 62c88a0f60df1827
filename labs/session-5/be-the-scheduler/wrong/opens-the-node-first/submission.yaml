# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: be-the-scheduler
# Believes that a cordoned node accepts no pods, and uncordons it before the binding.
steps:
  - {task: one-pod, patch: {kind: Node, name: worker3, patch: {spec: {unschedulable: false}}}}
  - request:
      method: POST
      path: /api/v1/namespaces/default/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: job-1}, target: {kind: Node, name: worker3}}
  - task: all-pods
    request:
      method: POST
      path: /api/v1/namespaces/default/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: job-2}, target: {kind: Node, name: worker1}}
  - request:
      method: POST
      path: /api/v1/namespaces/default/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: job-3}, target: {kind: Node, name: worker1}}
  - request:
      method: POST
      path: /api/v1/namespaces/default/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: job-4}, target: {kind: Node, name: worker1}}
answers: {twice: Conflict}
expect: {fails: [one-pod/cordoned, your-turn/placed]}
