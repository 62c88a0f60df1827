# Compares: command lines, manifests and selectors as such, version, config, auth and certificate.
# up: --authorization-mode=Node,RBAC

# Mistakes on the command line
kubectl confgi view
kubectl nothing
kubectl config nothing
kubectl auth can-i --bogus
kubectl auth can-i -z
kubectl auth can-i get pods -qz
kubectl auth can-i get pods -n
kubectl auth can-i get pods --namespace
kubectl auth can-i --list=maybe
kubectl auth can-i get pods ---quiet
kubectl auth whoami -o table
kubectl auth whoami --request-timeout=soon
kubectl version extra
kubectl version -o wide
kubectl completion
kubectl completion tcsh
differs "the client has its own version" kubectl version

# auth
kubectl auth whoami
kubectl -n=kube-system --as kim auth --as-group=dev --as-group ops whoami -oyaml
kubectl auth whoami --as system:serviceaccount:shop:robot --as-uid 7 -o json --request-timeout=5
kubectl auth whoami --as-group=dev
kubectl auth can-i create deploy -qA
kubectl auth can-i '*' '*'
kubectl auth can-i list pods --as kim
kubectl auth can-i get pods/web --subresource=log --as kim --quiet
kubectl auth can-i delete nodes
kubectl auth can-i get sc.storage
kubectl auth can-i update Deployment.v1.apps
kubectl auth can-i eat gadgets.example.com
kubectl auth can-i impersonate users
kubectl auth can-i list /healthz --as kim
kubectl auth can-i pods
kubectl auth can-i --list
kubectl auth can-i --list --as system:kube-scheduler -n kube-system --no-headers
kubectl auth can-i --list pods

# Reading the kubeconfig
kubectl config view
kubectl config view --raw -o json
kubectl config current-context
kubectl config get-contexts
kubectl config get-clusters
kubectl config get-contexts other
kubectl auth whoami --cluster other
kubectl auth whoami --user other
kubectl auth whoami --kubeconfig missing
printf 'clusters:\n- name: a\n   cluster: {}\n' >broken
kubectl auth whoami --kubeconfig broken

# Changing it
field() { sed -n "s/.*$1-data: //p" "$KUBECONFIG" | base64 -d; }
field certificate-authority >ca.crt
field client-certificate >admin.crt
field client-key >admin.key
server=$(sed -n 's/.*server: //p' "$KUBECONFIG")
kubectl config --kubeconfig new/config set-cluster lab --server "$server" --certificate-authority ca.crt --embed-certs
export KUBECONFIG=second:new/config:$KUBECONFIG
kubectl config set-credentials admin --client-certificate=admin.crt --client-key=admin.key
kubectl config set-credentials guest --token=wrong
kubectl config set-credentials guest --client-key=missing --embed-certs
kubectl config set-context work --cluster=lab --user=admin
kubectl config use work
kubectl config use-context nowhere
kubectl config set-context --current --namespace shop
kubectl config set-context work --current
cat new/config
kubectl auth can-i get pods
kubectl config view --minify --flatten
kubectl config rename-context work home
kubectl config set contexts.a.b.user guest
kubectl config set clusters.lab.insecure-skip-tls-verify true
kubectl auth whoami
kubectl config unset clusters.lab.insecure-skip-tls-verify
kubectl config get-contexts -o name
kubectl config get-users
kubectl config view

# Connections
kubectl auth whoami --user guest
kubectl auth whoami --insecure-skip-tls-verify
kubectl auth whoami --tls-server-name kubernetes.default
kubectl auth whoami --tls-server-name elsewhere
kubectl auth whoami --certificate-authority admin.crt
since 33 kubectl auth whoami -v=7

# Manifests, and certificate
kubectl certificate approve
kubectl certificate approve nobody csr/nothing
kubectl certificate deny node/worker1
kubectl certificate deny a/b/c
kubectl certificate deny -f missing.yaml -f 'none*.json'
mkdir -p requests/more
kubectl certificate deny -f requests
printf 'kind: Pod\nmetadata:\n\tname: a\n' >requests/a.yaml
printf 'kind: Pod\nmetadata:\n  name: a\n labels: {}\n' >requests/b.yml
printf '{"kind": "Pod",, }' >requests/c.json
printf 'metadata: {name: a}\n---\nkind: Gadget\napiVersion: v1\n--- # next\nkind: Pod\napiVersion: v1\nmetadata: {labels: {a: no}}\n' >requests/more/d.yaml
printf '\377\376k\0i\0n\0d\0:\0 \0[\0\r\0\n\0' >requests/more/e.yaml
kubectl certificate deny -Rf requests

# Cleaning up the kubeconfig
kubectl config delete-user guest
kubectl config delete-cluster nowhere
kubectl config delete-context home
kubectl config view --minify
kubectl config unset current-context
kubectl config unset contexts.a.b
cat new/config
