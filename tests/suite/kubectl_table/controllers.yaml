title:
  en: Field managers, rollouts and deletion, with controllers
nodes: 1
rows:
- before: kubectl apply --server-side -f web.yaml
  run: kubectl get pods --all-namespaces --watch | while read -r line; do case $line in *Running*) echo "$line";; esac; done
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
  stop_after_lines: 1
  out: |
    default  web-<hash>-<id>  1/1  Running  0  <age>
- before: kubectl rollout status deployment/web --timeout=60s
  run: kubectl apply --server-side -f web.yaml
  out: |
    deployment.apps/web serverside-applied
- run: kubectl get events -o custom-columns=:.reason,:.message | grep -e ^Scal -e ^Succ -e ^Sched | sort
  out: |
    ScalingReplicaSet  Scaled up replica set web-6d6b8cb54c from 0 to 1
    Scheduled  Successfully assigned default/web-<hash>-<id> to worker1
    SuccessfulCreate  Created pod: web-<hash>-<id>
- run: 'kubectl get deployment web -o yaml --show-managed-fields | grep -e manager: -e operation: -e subresource: -e ''k:{"name'''
  out: |2
                  k:{"name":"web"}:
        manager: kubectl
        operation: Apply
        manager: kube-controller-manager
        operation: Update
        subresource: status
- run: kubectl get deployment web -o yaml | grep -c managedFields
  code: 1
  out: |
    0
- before: kubectl scale deployment web --replicas=2 && kubectl rollout status deployment/web --timeout=60s
  run: kubectl apply --server-side -f web.yaml 2>&1 | head -n 2
  out: |
    error: Apply failed with 1 conflict: conflict with "kubectl" with subresource "scale" using apps/v1: .spec.replicas
    Please review the fields above--they currently have other managers. Here
- run: kubectl diff --server-side --force-conflicts -f web.yaml >diff; echo $?; grep '^[-+]  replicas' diff
  out: |
    1
    -  replicas: 2
    +  replicas: 1
- run: kubectl apply --server-side --force-conflicts -f web.yaml && kubectl get deployment web -o jsonpath='{.spec.replicas} {..containers[*].image}{"\n"}'
  out: |
    deployment.apps/web serverside-applied
    1 nginx:1.26
- about: Two managers can own a field as long as they apply the same value.
  run: kubectl apply --server-side --field-manager=team -f web.yaml
  out: |
    deployment.apps/web serverside-applied
- run: kubectl apply --server-side --field-manager=team -f other.yaml 2>&1 | head -n 1
  files:
    other.yaml: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web, labels: {app: web}}
      spec:
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            containers: [{name: web, image: 'nginx:1.27'}]
  out: |
    error: Apply failed with 1 conflict: conflict with "kubectl": .spec.template.spec.containers[name="web"].image
- run: kubectl apply --server-side --field-manager=team --force-conflicts -f other.yaml && kubectl get deployment web -o jsonpath='{.spec.replicas} {..containers[*].image}{"\n"}'
  out: |
    deployment.apps/web serverside-applied
    1 nginx:1.27
- run: sed s/replicas/replicaz/ web.yaml | kubectl apply --server-side -f -
  code: 1
  err: |
    Error from server: failed to create typed patch object (default/web; apps/v1, Kind=Deployment): .spec.replicaz: field not declared in schema
- before: kubectl rollout status deployment/web --timeout=60s
  run: kubectl rollout history deployment/web --revision=1 | grep -o 'nginx:.*'
  out: |
    nginx:1.26
- run: kubectl delete deployment web --cascade=orphan --timeout=60s
  out: |
    deployment.apps "web" deleted from default namespace
- run: kubectl get replicasets -l app=web -o jsonpath='{.items[*].metadata.ownerReferences}'
- run: kubectl get replicasets,pods -l app=web -o name | cut -d/ -f1 | uniq
  out: |
    replicaset.apps
    pod
- about: A new Deployment adopts the orphans. Foreground deletion removes them before it.
  before: kubectl create -f web.yaml && kubectl rollout status deployment/web --timeout=60s
  run: kubectl delete deployment web --cascade=foreground --timeout=60s && kubectl get replicasets -l app=web
  out: |
    deployment.apps "web" deleted from default namespace
  err: |
    No resources found in default namespace.
- about: Background deletion removes the Pods, too.
  before: kubectl apply -f web.yaml && kubectl rollout status deployment/web --timeout=60s && kubectl delete deployment web && kubectl wait --for=delete pod -l app=web --timeout=60s
  run: kubectl get pods -l app=web
  err: |
    No resources found in default namespace.
- before: kubectl create configmap held && kubectl patch configmap held --type=json -p '[{"op":"add","path":"/metadata/finalizers","value":["example.com/held"]}]'
  run: kubectl delete configmap held --wait=false && kubectl get configmap held -o jsonpath='{.metadata.deletionTimestamp}{"\n"}'
  out: |
    configmap "held" deleted from default namespace
    <time>
- run: kubectl patch configmap held --type=merge -p '{"metadata":{"finalizers":null}}' && kubectl get configmap held
  code: 1
  out: |
    configmap/held patched
  err: |
    Error from server (NotFound): configmaps "held" not found
- about: Deleting a namespace deletes objects of every kind, including kinds without a controller.
  before: |
    set -e
    kubectl create namespace team
    kubectl config set-context --current --namespace=team
    kubectl create job pi --image=perl:5.34
    kubectl create cronjob nightly --image=busybox:1.36 --schedule=@yearly
    kubectl create role reader --verb=get --resource=pods
    kubectl create rolebinding readers --role=reader --user=ana
    kubectl create quota small --hard=pods=4
    kubectl create poddisruptionbudget web --selector=app=web --min-available=1
    kubectl create ingress web --rule=a.example/=web:80
    kubectl create deployment web --image=nginx
    kubectl autoscale deployment web --max=5
    kubectl rollout status deployment/web --timeout=60s
  run: kubectl get jobs,cronjobs,roles,rolebindings,quota,pdb,ingresses,deployments,hpa -o name
  out: |
    job.batch/pi
    cronjob.batch/nightly
    role.rbac.authorization.k8s.io/reader
    rolebinding.rbac.authorization.k8s.io/readers
    resourcequota/small
    poddisruptionbudget.policy/web
    ingress.networking.k8s.io/web
    deployment.apps/web
    horizontalpodautoscaler.autoscaling/web
- before: kubectl delete namespace team --timeout=60s
  run: kubectl get jobs,cronjobs,roles,rolebindings,quota,pdb,ingresses,deployments,hpa -o name
