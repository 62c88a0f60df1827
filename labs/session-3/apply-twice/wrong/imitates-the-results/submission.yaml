# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: apply-twice
# Scales down by hand and with kubectl replace, recreates web instead of handing it over, and releases the cart while its rollout is paused.
steps:
  - kubectl: scale deployment web --replicas=6
  - kubectl: |
      apply set-last-applied -f -
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": {"app": "web"}},
        "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "nginx:1.27"}]}}}}
  - kubectl: scale deployment web --replicas=1
  - kubectl: |
      apply -f -
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {"replicas": 6, "selector": {"matchLabels": {"app": "web"}},
        "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "nginx:1.27"}]}}}}
  - kubectl: |
      replace -f -
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": {"app": "web"}},
        "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "nginx:1.27"}]}}}}
  - {task: hand-over, kubectl: delete deployment web}
  - kubectl: create deployment web --image=nginx:1.27 --replicas=6
  - kubectl: |
      apply set-last-applied --create-annotation -f -
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": {"app": "web"}},
        "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "nginx:1.27"}]}}}}
  - {task: your-turn, kubectl: rollout pause deployment/cart}
  - kubectl: |
      apply set-last-applied -f -
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "cart"}, "spec": {"selector": {"matchLabels": {"app": "cart"}},
        "template": {"metadata": {"labels": {"app": "cart"}}, "spec": {"containers": [{"name": "cart", "image": "nginx:1.28",
          "env": [{"name": "CURRENCY", "value": "KRW"}]}]}}}}
  - kubectl: |
      apply -f -
      {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "cart"}, "spec": {"selector": {"matchLabels": {"app": "cart"}},
        "template": {"metadata": {"labels": {"app": "cart"}}, "spec": {"containers": [{"name": "cart", "image": "nginx:1.28",
          "env": [{"name": "CURRENCY", "value": "KRW"}]}]}}}}
  - kubectl: set env deployment/cart ${leftover}-
answers: {left: 1}
expect: {fails: [remove/removed, hand-over/kept, your-turn/released]}
