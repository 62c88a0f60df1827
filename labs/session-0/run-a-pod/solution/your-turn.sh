for pod in till-1 till-2 till-3; do
  if kubectl logs $pod | grep -q warning; then
    kubectl delete pod $pod
    kubectl run $pod --image=cafe/till:2.0
  fi
done
labkit clock +10s
