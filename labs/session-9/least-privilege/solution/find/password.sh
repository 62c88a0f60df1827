kubectl get secret supplier -o jsonpath='{.data.password}' | base64 -d
