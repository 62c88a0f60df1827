kubectl delete deployment "$(kubectl get pods -l season=winter -o jsonpath='{.items[0].metadata.labels.app}')"
kubectl create deployment summer --image=cafe/menu:2.0 --replicas=2
labkit clock +10s
