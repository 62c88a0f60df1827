case $(kubectl describe pod -l app=orders) in
  *"Liveness probe failed"*) repair='livenessProbe: {httpGet: {path: /healthz}}' ;;
  *"failed startup probe"*) repair='startupProbe: {failureThreshold: 20}' ;;
  *) repair='readinessProbe: {httpGet: {port: 8080}}' ;;
esac
kubectl patch deployment orders -p "spec: {template: {spec: {containers: [{name: orders, $repair}]}}}"
labkit clock +1m
