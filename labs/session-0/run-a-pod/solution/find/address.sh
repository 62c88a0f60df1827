kubectl get pod web -o jsonpath='{.status.podIP}'
