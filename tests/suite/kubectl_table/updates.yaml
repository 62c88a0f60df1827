title:
  en: The results of patch, edit, replace and apply
nodes: 1
without_controllers: true
rows:
- before: |
    kubectl create -f web.yaml &&
    kubectl patch deployment web -p '{"spec":{"template":{"spec":{"containers":[{"name":"web","image":"nginx:1.27"}]}}}}' &&
    kubectl patch deployment web --type=merge -p '{"spec":{"replicas":2}}'
  run: kubectl get deployment web -o jsonpath='{.spec.replicas} {..containers[*].image}{"\n"}'
  files:
    web.yaml: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, labels: {app: web}}
      spec:
        replicas: 1
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers: [{name: web, image: 'nginx:1.26'}]
  out: |
    2 nginx:1.27
- before: kubectl patch deployment web --type=json -p '[{"op":"replace","path":"/spec/replicas","value":3}]'
  run: kubectl get deployment web -o jsonpath='{.spec.replicas} {..containers[*].image}{"\n"}'
  out: |
    3 nginx:1.27
- before: EDITOR='sed -i s/replicas:.3/replicas:\ 1/' kubectl edit deployment web
  run: kubectl get deployment web -o jsonpath='{.spec.replicas} {..containers[*].image}{"\n"}'
  out: |
    1 nginx:1.27
- run: kubectl replace -f web.yaml --dry-run=server && kubectl get deployment web -o jsonpath='{.spec.replicas} {..containers[*].image}{"\n"}'
  out: |
    deployment.apps/web replaced (server dry run)
    1 nginx:1.27
- run: kubectl replace -f web.yaml && kubectl get deployment web -o jsonpath='{.spec.replicas} {..containers[*].image}{"\n"}'
  out: |
    deployment.apps/web replaced
    1 nginx:1.26
- run: kubectl create configmap dry --from-literal=a=b --dry-run=server && kubectl get configmap dry
  code: 1
  out: |
    configmap/dry created (server dry run)
  err: |
    Error from server (NotFound): configmaps "dry" not found
- run: kubectl create -f unknown.json
  files:
    unknown.json: '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c"},"data":{"a":"1"},"dat":{}}'
  code: 1
  err: |
    Error from server (BadRequest): error when creating "unknown.json": ConfigMap in version "v1" cannot be handled as a ConfigMap: strict decoding error: unknown field "dat"
- run: kubectl create deployment web --image=nginx
  code: 1
  err: |
    error: failed to create deployment: deployments.apps "web" already exists
- run: 'sed ''s/name: web, l/name: bad, l/; s/replicas: 1/replicas: -1/; s/ {labels: {app: web/ {labels: {app: other/'' web.yaml | kubectl apply -f -'
  code: 1
  err: |
    The Deployment "bad" is invalid:
    * spec.replicas: Invalid value: -1: must be greater than or equal to 0
    * spec.template.metadata.labels: Invalid value: {"app":"other"}: `selector` does not match template `labels`
- before: kubectl delete -f web.yaml && kubectl apply -f web.yaml
  run: kubectl diff -f new.yaml >diff; echo $?; grep '^[-+] ' diff
  files:
    new.yaml: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, labels: {app: web}}
      spec:
        replicas: 2
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers: [{name: web, image: 'nginx:1.27'}]
  out: |
    1
    -  generation: 1
    +  generation: 2
    -  replicas: 1
    +  replicas: 2
    -  - image: nginx:1.26
    +  - image: nginx:1.27
- about: Server-side apply takes over the fields of client-side apply.
  before: kubectl apply --server-side -f new.yaml
  run: kubectl get deployment web --show-managed-fields -o jsonpath='{.metadata.managedFields[*].manager}{"\n"}'
  out: |
    kubectl-last-applied kubectl
- about: Omitting a field therefore removes it.
  before: kubectl apply --server-side -f bare.yaml
  run: kubectl get deployment web -o jsonpath='{.metadata.labels}'
  files:
    bare.yaml: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, annotations: {a: b}}
      spec:
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers: [{name: web, image: 'nginx:1.27'}]
- run: 'kubectl apply view-last-applied deployment web | grep -e image: -e '' a:'''
  out: |2
        a: b
          - image: nginx:1.27
