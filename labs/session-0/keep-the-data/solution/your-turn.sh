class=$(kubectl get storageclasses | awk '/Retain/ {print $1}')
sed "s/notes/orders/; s/1Gi/2Gi/; s/standard/$class/" claim.yaml | kubectl apply -f -
sed 's/notes/orders/' pod.yaml | kubectl apply -f -
labkit clock +20s
