# Compares: the output formats of get.

cat > objects.yaml <<'END'
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app.kubernetes.io/name: web}}
spec:
  activeDeadlineSeconds: 2000000
  containers:
  - {name: nginx, image: nginx, ports: [{containerPort: 80}, {containerPort: 443}]}
  - {name: cache, image: redis}
---
apiVersion: v1
kind: Pod
metadata: {name: db}
spec: {priority: 0, containers: [{name: db, image: redis}]}
---
apiVersion: v1
kind: Secret
metadata: {name: login, annotations: {note: "<b> & 한글"}}
data: {user: YWRtaW4=, tls.key: /wD+}
END
kubectl create -f objects.yaml
advance 30s

kubectl get pod web -o yaml
kubectl get secret login -o json --show-managed-fields
kubectl get pods,secrets -o name --chunk-size=1
kubectl get secret login none -o yaml
kubectl get secret none -o yaml
kubectl get jobs -o json
kubectl get secret none -o json --ignore-not-found
kubectl get -f objects.yaml -o name
kubectl get pods -o name --sort-by=.spec.containers[0].image
kubectl get pods -o name --sort-by=.spec.node
kubectl get pods -o table

# Custom columns
kubectl get pods -o 'custom-columns=POD:.metadata.name,IMAGES:spec.containers[*].image,LABELS:{.metadata.labels}'
kubectl get pods,secrets --no-headers -o 'custom-columns=KIND:.kind,APP:.metadata.labels.app\.kubernetes\.io/name'
kubectl get jobs -o custom-columns=JOB:.metadata.name
printf 'POD   NODE\r\nmetadata.name   spec.nodeName\r\n' > columns.txt
kubectl get pods -o custom-columns-file=columns.txt
if $THOROUGH; then
  kubectl get pods -o custom-columns-file=objects.yaml
  kubectl get pods -o custom-columns=POD
fi
kubectl get pods -o 'custom-columns=POD:.spec.containers[0'
kubectl get pods -o 'custom-columns=POD:.metadata.name[0]'
kubectl get pods -o custom-columns

# JSONPath
kubectl get pods -o jsonpath='{range .items[*]}{.metadata.name}{"\t"}{range .spec.containers[*]}{.image},{end}{"\n"}{end}'
kubectl get pod web -o jsonpath='{.spec.tolerations} {.spec.activeDeadlineSeconds} {.spec.none}|{..containerPort}'
kubectl get nodes -o jsonpath='{.items[*].status.addresses[?(@.type=="InternalIP")].address}'
kubectl get pods -o jsonpath="{.items[-1:]['metadata.name', 'kind']} {.items[?(@.metadata.labels)].metadata.name}"
kubectl get secret login -o jsonpath='{.data.tls\.key} {.metadata.annotations} {.metadata.annotations.note}'
kubectl get pod web -o jsonpath-as-json='{.spec.containers[0].ports[*]}'
printf '{.kind}\n' > path.txt
kubectl get pods -o jsonpath-file=path.txt
kubectl get pods -o jsonpath --template='{.items[0].kind}'
kubectl get pods -o jsonpath=.items
kubectl get pods -o jsonpath='{.items[*].metadata.name'
kubectl get jobs -o jsonpath='{.items[0].metadata.name}'
kubectl get secret login -o jsonpath='{.data.password}' --allow-missing-template-keys=false
kubectl get pods -o jsonpath
kubectl get pods -o jsonpath-file=none.txt

# Go templates
kubectl get pods -o go-template='{{range $i, $pod := .items}}{{if $i}}, {{end}}{{$pod.metadata.name}}/{{$.kind}}{{end}}'
kubectl get secret login -o go-template='{{range $key, $value := .data}}{{$key}}={{$value | base64decode}};{{end}}' | od -c
kubectl get pod web --template='{{.spec.activeDeadlineSeconds}} {{.spec.none.more}} {{(index .spec.containers 0).ports}}'
cat > template.txt <<'END'
{{- /* One line for each Pod. */ -}}
{{range .items -}}
  {{printf "%-6s%3d %2v %q" .metadata.name (len .spec.containers) .spec.priority .status.phase}}
  {{- with .metadata.labels}} {{index . "app.kubernetes.io/name"}}{{else}} no labels{{end}}
  {{- if and (exists . "spec" "nodeName") (gt (len .spec.containers) 1)}} big
  {{- else if eq .metadata.name "cache" "db"}} store{{end}}
{{end -}}
END
kubectl get pods -o go-template-file=template.txt
kubectl get pods -o go-template='{{range .items}}'
kubectl get pods -o go-template='{{.kind | upper}}'
kubectl get secret login -o go-template='{{.data.tls-key}}'
kubectl get secret login -o go-template='user: {{.data.user.name}}'
kubectl get jobs -o go-template='{{index .items 1}}'
