# Prints the last word of the ReplicaSet's event.
kubectl get events --field-selector reason=SuccessfulDelete -o jsonpath='{.items[0].message}' | sed 's/.* //'
