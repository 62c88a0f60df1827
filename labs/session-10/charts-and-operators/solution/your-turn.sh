namespace=$(kubectl get secrets -A -l owner=helm,name=guests -o jsonpath='{.items[0].metadata.namespace}')
labkit node controlplane -- "helm get values guests -n $namespace --revision 2 -o yaml > guests.yaml"
labkit node controlplane -- helm upgrade guests cafe/guestbook -n "$namespace" -f guests.yaml --set replicaCount=3
labkit clock +20s
