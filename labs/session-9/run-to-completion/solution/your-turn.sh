task=$(labkit task --lang en | tr '\n' ' ')
copies=$(echo "$task" | sed 's/.*needs  *\([0-9]\)  *pods.*/\1/')
hour=$(echo "$task" | sed 's/.* \([0-9][0-9]\):00.*/\1/')
kubectl create deployment sensor --image=cafe/sensor --dry-run=client -o yaml |
  sed 's/kind: Deployment/kind: DaemonSet/; /replicas:/d; /strategy:/d; /^status:/d' | kubectl apply -f -
kubectl create deployment ledger --image=cafe/ledger --replicas="$copies" --dry-run=client -o yaml |
  sed 's/kind: Deployment/kind: StatefulSet/; /strategy:/d; /^status:/d' | kubectl apply -f -
kubectl create cronjob report --image=cafe/report --schedule="0 $hour * * *"
labkit clock +30s
