# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: apply-twice
# Replaces the copy before scaling up, and releases the cart with server-side apply during a pause.
steps:
  - scale: {kind: Deployment, name: web, replicas: 6}
  - apply:
      manifest: &shared
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          selector: {matchLabels: {app: web}}
          template: &pod
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - task: hand-over
    apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec: {replicas: 3, selector: {matchLabels: {app: web}}, template: *pod}
  - kubectl: |
      apply set-last-applied -f -
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": {"app": "web"}},
        "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "nginx:1.27"}]}}}}
  - scale: {kind: Deployment, name: web, replicas: 6}
  - {task: your-turn, kubectl: rollout pause deployment/cart}
  - kubectl: |
      apply --server-side --field-manager=release --force-conflicts -f -
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "cart"}, "spec": {"selector": {"matchLabels": {"app": "cart"}},
        "template": {"metadata": {"labels": {"app": "cart"}}, "spec": {"containers": [{"name": "cart", "image": "nginx:1.28",
          "env": [{"name": "CURRENCY", "value": "KRW"}]}]}}}}
  - kubectl: set env deployment/cart ${leftover}-
  - kubectl: rollout resume deployment/cart
answers: {left: 1}
