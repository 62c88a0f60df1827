old() { kubectl get configmap archive -o jsonpath='{.data.definition}' | grep "$1:" | sed 's/.* //'; }
echo "
  apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: vouchers.cafe.example.com}
  spec:
    group: cafe.example.com
    scope: $(old scope)
    names: {kind: Voucher, plural: vouchers}
    versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {percent: {type: integer, maximum: $(old maximum)}}}
" | kubectl apply -f -
kubectl wait --for=condition=Established crd/vouchers.cafe.example.com
echo '{"apiVersion": "cafe.example.com/v1", "kind": "Voucher", "metadata": {"name": "welcome"}, "spec": {"percent": 10}}' | kubectl apply -f -
labkit clock +5s
