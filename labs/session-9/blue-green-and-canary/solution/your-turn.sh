share=$(labkit task | tr '\n' ' ' | grep -o -E '[0-9]+ ?(percent|퍼센트)' | head -n 1 | tr -cd '0-9')
kubectl set selector service orders -n counter app=orders
kubectl patch deployment orders-canary -n counter -p '{"spec": {"template": {"metadata": {"labels": {"app": "orders"}},
  "spec": {"containers": [{"name": "orders", "readinessProbe": {"httpGet": {"path": "/healthz"}}}]}}}}'
kubectl scale deployment orders-canary -n counter --replicas=$((share / 20))
kubectl scale deployment orders-stable -n counter --replicas=$((5 - share / 20))
labkit clock +40s
