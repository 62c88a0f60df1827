kubectl patch gateway cafe --type=json -p '[{"op": "add", "path": "/spec/listeners/0/allowedRoutes", "value": {"namespaces": {"from": "Selector",
  "selector": {"matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "In", "values": ["default", "bakery"]}]}}}}]'
kubectl patch httproute bread -n bakery --type=merge -p '{"spec": {"hostnames": ["cafe.example"],
  "parentRefs": [{"name": "cafe", "namespace": "default", "sectionName": "https"}],
  "rules": [{"matches": [{"path": {"value": "/bread"}}], "backendRefs": [{"name": "bread", "port": 80}]}]}}'
labkit clock +10s
