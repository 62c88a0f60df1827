port=$(kubectl logs deployment/orders -n counter | grep listening | sed 's/.* //')
kubectl expose deployment orders -n counter --port=80 --target-port="$port"
labkit clock +5s
