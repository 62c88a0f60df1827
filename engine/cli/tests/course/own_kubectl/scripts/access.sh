# Compares: command lines, manifests and selectors as such, version, config, auth and certificate.
# up: --authorization-mode=Node,RBAC

# Mistakes on the command line
since 34 kubectl confgi view
kubectl nothing
kubectl config nothing
kubectl auth can-i --bogus
kubectl auth can-i -z
if $THOROUGH; then
  kubectl auth can-i get pods -qz
  kubectl auth can-i get pods -n
  kubectl auth can-i get pods --namespace
  kubectl auth can-i --list=maybe
  kubectl auth can-i get pods ---quiet
fi
kubectl auth whoami -o table
if $THOROUGH; then
  kubectl auth whoami --request-timeout=soon
  kubectl version extra
  kubectl version -o wide
  kubectl completion
  kubectl completion tcsh
fi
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
if $THOROUGH; then
  kubectl auth can-i get sc.storage
  kubectl auth can-i update Deployment.v1.apps
  kubectl auth can-i eat gadgets.example.com
  kubectl auth can-i impersonate users
  kubectl auth can-i list /healthz --as kim
  kubectl auth can-i pods
fi
kubectl auth can-i --list
kubectl auth can-i --list --as system:kube-scheduler -n kube-system --no-headers
kubectl auth can-i --list pods

# Reading the kubeconfig
kubectl config view
kubectl config view --raw -o json
kubectl config current-context
kubectl config get-contexts
if $THOROUGH; then
  kubectl config get-clusters
  kubectl config get-contexts other
  kubectl auth whoami --cluster other
  kubectl auth whoami --user other
  kubectl auth whoami --kubeconfig missing
fi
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
kubectl config set-credentials old --token=a
kubectl config set-credentials old --username=kim --password=secret
kubectl config set-credentials old --username=kim --token=a
kubectl config set-cluster far --proxy-url=http://proxy.example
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
: >empty.crt
# mask: all ^E\] "(Loading client cert failed|Unhandled Error" err="key failed).*\n =>
kubectl config set-credentials early --client-certificate=empty.crt --client-key=admin.key
since 34 kubectl get --raw /version --user early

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

# YAML and JSON, read and written again
cat >values.yaml <<'END'
apiVersion: example.com/v1
kind: Values
metadata: {name: values}
keys: {a10: 1, a9: 1, a_b: 1, aB: 1, a-b: 1, a: 1, A: 1, "10": 1, "9": 1, "": 1, "k:{\"a\":1}": {.: {}}, "yes": 1, 키: 1}
long: {? a-key-of-more-than-128-bytes-is-written-after-a-question-mark-because-a-parser-does-not-look-that-far-ahead-for-the-colon-that-ends-it : [a, b]}
scalars: [on, "on", 0644, "0644", 1_000, 1e3, "1e3", 1.5, 0.00001, 1234567.5, 1e30, ~, "~", "", "1:30", 2026-01-01, "2026-01-01T00:00:00Z", 100Mi, 1.2.3]
indicators: ["- a", "-a", "a: b", "a:b", "a #b", "a#b", "*", "it's: x", " a", "a ", "---", "<a> & b", "a\tb", "\e", "😀", "=", "<<", "a:"]
lines: ["a\nb", "a\nb\n", "a\n\n", "\n", " a\n\nb\n", "a \nb", "a\r\nb", {nested: [["a\nb"], {}, []]}]
folded:
- plain: A line that is longer than eighty columns is folded at the first space after that column, and so is the next  one if it is long enough for that.
- "single: A line that is longer than eighty columns is folded at the first space after that column, but not  at  two  spaces."
- "double\t A line that is longer than eighty columns is folded at the first space after   that column, even  at  two  spaces."
END
kubectl label --local -f values.yaml a=b -o yaml
kubectl label --local -f values.yaml a=b -o json
printf 'kind: List\napiVersion: v1\nitems:\n- {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: shop}}\n' | kubectl create -n default -f -
printf 'metadata: {name: a}\n' | kubectl create -f -
printf -- '- a\n' | kubectl create -f -
printf '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}} {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "a"}}' >two.json
kubectl create -f 'tw?.json'
printf 'apiVersion: v1\r\nkind: ConfigMap\r\nmetadata: {name: a}\r\ndata:\r\n  a: |\r\n    한글\r\n    b\r\n---\r\n' >crlf.yaml
printf '\357\273\277' | cat - crlf.yaml >bom.yaml
iconv -f UTF-8 -t UTF-16LE bom.yaml >little.yaml
iconv -f UTF-8 -t UTF-16BE bom.yaml | kubectl create --dry-run=client -o yaml -f crlf.yaml -f bom.yaml -f little.yaml -f -
kubectl label cm,secret a a=b --context other
kubectl label cm,secret a a=b --client-key admin.key --client-certificate admin.crt
kubectl label cm,secret a a=b --dry-run
if $THOROUGH; then
  kubectl label cm a a=b -n nowhere
  kubectl label cm a b=c --as kim
  kubectl label cm cm/a a=b
  kubectl label cm a -l a=b b=c
  kubectl label cm --field-selector size=1 b=c
  kubectl label cm b=c
fi
cat >csr.yaml <<END
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: kim}
spec:
  signerName: kubernetes.io/kube-apiserver-client
  usages: [client auth]
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlISk1IQUNBUUF3RGpFTU1Bb0dBMVVFQXd3RGEybHRNRmt3RXdZSEtvWkl6ajBDQVFZSUtvWkl6ajBEQVFjRApRZ0FFZzlBNnJkc1l1RXFhUXc3U0RCVytDT3FvT3l5VlJ5eTIyTis1WDNnKzRZRVk2THoweEtFQWNiTGJtWk52Ckh6a1pWMmxMTjJWcmNDeTUybVA2cU1GNmRLQUFNQW9HQ0NxR1NNNDlCQU1DQTBrQU1FWUNJUUQxL2VRZ29GSjAKc0xDblRuQkxDTjhYVjhWWWVkZHNENXlCblFheWw0S1J4QUloQU9oSmhmTk5TcDdJa1kxQVBub01QcmdPaElGago5QzE3ZXIvQmc5dnZETEQyCi0tLS0tRU5EIENFUlRJRklDQVRFIFJFUVVFU1QtLS0tLQo=
END
kubectl create -f csr.yaml
kubectl certificate approve kim
kubectl certificate approve -f csr.yaml -o name
kubectl certificate deny kim
