# rollout, cordon, uncordon and drain.
# up: --nodes=2

# workload KIND NAME IMAGE [SPEC [POD_SPEC]]
workload() {
  cat <<END
---
apiVersion: apps/v1
kind: $1
metadata: {name: $2, annotations: {kubernetes.io/change-cause: "use $3"}}
spec: {$4 selector: {matchLabels: {app: $2}}, template: {metadata: {labels: {app: $2}}, spec: {$5 containers: [{name: c, image: "$3"}]}}}
END
}
workloads() {
  workload Deployment web "$1" 'replicas: 2,' 'nodeName: worker1,'
  workload DaemonSet agent "$1"
  workload StatefulSet db "$1" '' 'nodeName: worker1, volumes: [{name: data, emptyDir: {}}],'
}

workloads nginx:1.25 | kubectl apply --server-side -f -
kubectl rollout status deployment web --timeout=300ms
kubectl rollout status daemonset/agent statefulset/db --watch=false
kubectl rollout undo deployment/web daemonset/agent
advance 20s
workloads nginx:1.26 | kubectl apply --server-side -f -
advance 1m
kubectl rollout status deployment/web daemonset/agent statefulset/db
kubectl rollout status deployment web --revision=1
kubectl rollout status deployments -l app=none

kubectl rollout history deployment/web daemonset/agent statefulset/db
kubectl rollout history deployment/web statefulset/db --revision=1
kubectl rollout history deployment web --revision=9
kubectl rollout history deployment/web daemonset/agent --revision=1 -o 'jsonpath={.kind} {..image}'

kubectl rollout undo deployment/web daemonset/agent --dry-run=client
kubectl rollout undo deployment/web --to-revision=2
kubectl rollout undo deployment web --to-revision=9
kubectl rollout undo deployment/web daemonset/agent statefulset/db
advance 1m

kubectl rollout pause deployment web
kubectl rollout pause deployment/web daemonset/agent
kubectl rollout undo deployment web
kubectl rollout restart deployment web
kubectl rollout resume deployment web
kubectl rollout resume deployment web

kubectl cordon worker2
kubectl cordon node/worker2 --dry-run=client
kubectl uncordon -l kubernetes.io/hostname=worker2
kubectl drain worker1 --pod-selector app=agent
kubectl drain worker1 --ignore-daemonsets

kubectl apply -f - <<'END'
---
{apiVersion: v1, kind: Pod, metadata: {name: bare, labels: {app: bare}}, spec: {nodeName: worker2, containers: [{name: c, image: nginx}]}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: bare}, spec: {minAvailable: 1, selector: {matchLabels: {app: bare}}}}
END
advance 20s
kubectl drain worker2 --pod-selector app=bare
kubectl drain worker1 --ignore-daemonsets --delete-emptydir-data --dry-run=client
kubectl drain worker2 --pod-selector app=bare --force --timeout=1s
waiting kubectl drain worker2 --pod-selector app=bare --force --disable-eviction --grace-period=5
unordered waiting kubectl drain worker1 --pod-selector 'app in (web, db)' --delete-emptydir-data

kubectl rollout restart deployment
