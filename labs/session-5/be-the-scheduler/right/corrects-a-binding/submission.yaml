# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: be-the-scheduler
# Overfills the tainted node, whose kubelet rejects the second pod. Then deletes the first pod and starts again.
steps:
  # A cordon that is lifted and restored before the binding does no harm.
  - {task: one-pod, kubectl: uncordon worker3}
  - kubectl: cordon worker3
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
  - task: your-turn
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: render-0}, target: {kind: Node, name: "${tainted}"}}
  - wait: 3s
  - request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: invoice-0}, target: {kind: Node, name: "${tainted}"}}
  - wait: 3s
  - kubectl: -n night delete pod render-0
  - wait: 3s
  - request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: invoice-0}, target: {kind: Node, name: "${tainted}"}}
  - only: {tainted: worker1}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: render-0}, target: {kind: Node, name: "worker2"}}
  - only: {tainted: worker1}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: index-0}, target: {kind: Node, name: "worker3"}}
  - only: {tainted: worker1}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: report-0}, target: {kind: Node, name: "worker3"}}
  - only: {tainted: worker2}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: render-0}, target: {kind: Node, name: "worker3"}}
  - only: {tainted: worker2}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: index-0}, target: {kind: Node, name: "worker1"}}
  - only: {tainted: worker2}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: report-0}, target: {kind: Node, name: "worker1"}}
  - only: {tainted: worker3}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: render-0}, target: {kind: Node, name: "worker1"}}
  - only: {tainted: worker3}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: index-0}, target: {kind: Node, name: "worker2"}}
  - only: {tainted: worker3}
    request:
      method: POST
      path: /api/v1/namespaces/night/bindings
      body: {apiVersion: v1, kind: Binding, metadata: {name: report-0}, target: {kind: Node, name: "worker2"}}
answers: {twice: Conflict}
