hours=$(kubectl get deployment sign -o jsonpath='{.spec.template.spec.containers[0].envFrom[0].configMapRef.name}')
kubectl get configmap "$hours" -o yaml | sed 's/6pm/9pm/' > hours.yaml
kubectl apply -f hours.yaml
kubectl rollout restart deployment sign
labkit clock +10s
