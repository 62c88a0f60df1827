# apply, diff, patch, replace, edit and delete.

cat > web.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {tier: front}, creationTimestamp: null}
spec:
  replicas: 0
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - {name: web, image: "nginx:1.25", env: [{name: A, value: "<1>"}, {name: B, value: "2"}]}
---
apiVersion: v1
kind: Secret
metadata: {name: web}
data: {kept: YQ==, changed: Yg==}
END
# kubectl 1.32 reads a file that starts with a brace as JSON.
yaml() { printf -- '---\n%s\n' "$1"; }
config_map() { echo "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\": {\"name\": \"$1\"}, \"data\": {$2}}"; }

# Client-side apply and diff
kubectl diff -f web.yaml
kubectl apply -f web.yaml --dry-run=client -o json
kubectl apply -f web.yaml
sed -i 's/, creationTimestamp: null//; s/, labels: {tier: front}//; s/, {name: B, value: "2"}//; s/1.25/1.26/; s/Yg==/Yw==/' web.yaml
kubectl diff -f web.yaml
kubectl apply -f web.yaml
kubectl apply -f web.yaml
kubectl diff -f web.yaml
kubectl diff -f missing.yaml
kubectl rollout undo deployment web --dry-run=server
kubectl apply view-last-applied deployment web
sed -i '/replicas/d' web.yaml
kubectl apply set-last-applied -f web.yaml
sed 's/app: web/app: other/' web.yaml > moved.yaml
kubectl apply -f moved.yaml
sed 's/image:/imag:/' web.yaml | kubectl apply -f -
kubectl apply -f - < /dev/null
config_map "" "" | kubectl apply -f -
config_map a "" | kubectl apply -n missing -f -
yaml '{apiVersion: v1, kind: ConfigMap, metadata: {name: fixed}, immutable: true, data: {a: b}}' > fixed.yaml
kubectl apply -f fixed.yaml
sed 's/a: b/a: c/' fixed.yaml | kubectl apply --force -f -

# Server-side apply
config_map seats '"a": "1", "b": "2"' | kubectl apply --server-side --field-manager=ann -f -
config_map seats '"a": "3"' > seats.json
kubectl apply --server-side -f seats.json
kubectl diff --server-side --force-conflicts -f seats.json
kubectl apply --server-side --force-conflicts -f seats.json
differs "the real kubectl prints nothing if the annotation is missing" kubectl apply view-last-applied configmap seats
kubectl apply -f seats.json
config_map seats '"c": "4"' | kubectl apply --server-side -f - -o yaml --show-managed-fields

# Custom resources
yaml '{apiVersion: example.com/v1, kind: Database, metadata: {name: early}}' | kubectl apply -f -
kubectl apply -f - <<'END'
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: databases.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: databases, kind: Database}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
END
advance 5s
database() { yaml "{apiVersion: example.com/v1, kind: Database, metadata: {name: orders, finalizers: [example.com/a]}, spec: {$1}}"; }
database 'size: 1, backup: {hour: 3, days: [1, 2]}' | kubectl apply -f -
kubectl delete database orders --timeout=300ms
database 'backup: {days: [2]}' | kubectl apply -f -
kubectl patch database orders -p '{"metadata": {"finalizers": null}}'
kubectl patch database orders --type=merge -p '{"metadata":{"finalizers":null}}'

# patch
kubectl patch configmap seats -p '{"data": {"a": "ann"}}'
kubectl patch configmap seats -p 'data: {a: ann}'
kubectl patch configmap seats -p '{"data": {a: 1}}'
kubectl patch deployment web --type=json -p '[{"op": "replace", "path": "/spec/replicas", "value": -1}]'
echo 'spec: {replicas: 1}' > patch.yaml
kubectl patch deployment web --subresource=scale --type=merge --patch-file patch.yaml --dry-run=server
kubectl patch -f seats.json --local --type=json -p '[{op: add, path: /data/z, value: "9"}]' -o yaml

# replace
kubectl patch configmap seats -p '{}' -o yaml > old.yaml
kubectl replace -f seats.json
kubectl replace -f old.yaml
kubectl replace --force --save-config -f fixed.yaml
kubectl replace --raw /api/v1/namespaces/default/configmaps/seats -f - < seats.json

# edit. The editor shows the comments, and runs the next of the commands in its list.
cat > editor <<'END'
#!/bin/sh
grep '^#' "$1"
sed -i "$(head -n 1 edits)" "$1" && sed -i 1d edits
END
chmod +x editor
export KUBE_EDITOR=./editor
edits() { printf '%s\n' "$@" > edits; }
edits 's/^  replicas: 0/  replicas: -1/' 's/^  replicas: -1/  replicas: 0/; s/image: nginx:1.26/image: nginx:1.27/'
kubectl edit deployment web --output-patch
edits 's/^  a: .*/  a: "5"/'
kubectl edit configmap/seats secret/web
edits '1d'
kubectl edit configmap seats
edits 'd'
kubectl edit configmap seats --validate=false
edits 'd' ''
differs "the real kubectl reopens an empty file" kubectl edit configmap seats
edits 's/^kind: /kind: a: /' ''
kubectl edit configmap seats 2> errors
grep '^kind' "$(grep -o '/.*yaml' errors)"
edits 's/name: seats/name: chairs/'
kubectl edit configmap seats
edits 's/"resourceVersion": .*/"resourceVersion": "1",/'
kubectl edit configmap seats -o json
edits 's/^  a: .*/  a: unsaved/'
echo false >> editor
differs "the real kubectl does not name the saved copy" kubectl edit configmap seats 2> errors
grep -c unsaved "$(ls -t "$TMPDIR"/kubectl-edit-*.yaml | head -n 1)"
KUBE_EDITOR=false
kubectl edit configmap seats

# delete
yaml '{apiVersion: v1, kind: Pod, metadata: {name: POD, labels: {app: shop}}, spec: {containers: [{name: c, image: nginx}]}}' > pod.yaml
for name in a b c d; do sed "s/POD/$name/" pod.yaml; done | kubectl apply -f - -o name
advance 10s
waiting kubectl delete pod a
kubectl delete pod b --grace-period=0 --force
kubectl delete pods --field-selector metadata.name=c --now --wait=false
kubectl delete pods -l app=shop --dry-run=server -o name
kubectl delete pods -l app=none
kubectl delete pod missing d --dry-run=server
kubectl delete pod missing --ignore-not-found
kubectl delete pod ""
echo n | kubectl delete -i configmaps --all
echo y | kubectl delete -i configmap fixed
kubectl delete -f web.yaml --cascade=false --wait=false
kubectl delete -f fixed.yaml
kubectl delete crd databases.example.com -n default --cascade=foreground --wait=false
kubectl delete --raw /api/v1/namespaces/default/configmaps/seats
