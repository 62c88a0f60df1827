# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: be-the-scheduler
# Counts only CPUs. All pods run, but one is on a node whose taint it does not tolerate.
steps:
  - task: one-pod
    request:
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
  - task: your-turn
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: invoice-0}, target: {kind: Node, name: "${tainted}"}}
  - request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: index-0}, target: {kind: Node, name: "${tainted}"}}
  - only: {tainted: worker1}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: render-0}, target: {kind: Node, name: "worker3"}}
  - only: {tainted: worker1}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: report-0}, target: {kind: Node, name: "worker2"}}
  - only: {tainted: worker2}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: render-0}, target: {kind: Node, name: "worker1"}}
  - only: {tainted: worker2}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: report-0}, target: {kind: Node, name: "worker3"}}
  - only: {tainted: worker3}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: render-0}, target: {kind: Node, name: "worker2"}}
  - only: {tainted: worker3}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: report-0}, target: {kind: Node, name: "worker1"}}
answers: {twice: Conflict}
expect: {fails: [your-turn/feasible]}
