kubectl patch deployment receipts -n counter -p '{"spec": {"template": {"spec": {
  "securityContext": {"runAsUser": 1000},
  "containers": [{"name": "receipts",
    "env": [{"name": "TOKEN", "valueFrom": {"secretKeyRef": {"key": "token"}}}],
    "resources": {"requests": {"memory": "64Mi"}, "limits": {"memory": "128Mi"}},
    "securityContext": {"capabilities": {"add": null}}}]}}}}'
labkit clock +20s
