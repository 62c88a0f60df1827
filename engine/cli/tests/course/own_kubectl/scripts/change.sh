# Compares: scale, label, annotate, taint, set, expose and autoscale.
# up: --nodes=2
dry='--dry-run=client -o yaml'
cat > shop.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop, labels: {app: shop}}
spec:
  replicas: 0
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      initContainers: [{name: setup, image: busybox, command: ["true"]}]
      containers:
      - name: web
        image: nginx
        ports: [{containerPort: 80}, {containerPort: 53, protocol: UDP}, {containerPort: 53}]
        env: [{name: MODE, value: live}, {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
      - {name: web-cache, image: redis, resources: {limits: {cpu: 0.5}}}
END
cat > others.yaml <<'END'
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {log.level: debug, COLOR: blue}
---
apiVersion: v1
kind: Secret
metadata: {name: database}
stringData: {password: example}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: viewers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: User, name: jane}]
END
kubectl create -f shop.yaml -f others.yaml
kubectl create deployment web --image=nginx --replicas=0
kubectl create cronjob clock --image=busybox --schedule='0 3 1 6 *'
advance 30s

# scale
kubectl scale deployment web --replicas=2
kubectl scale deployment/web --current-replicas=2 --replicas=0
kubectl scale deployment web --current-replicas=5 --replicas=1
kubectl scale deployment web --resource-version=1 --replicas=1
kubectl scale replicaset --selector app=web --replicas=5 --dry-run=server
kubectl scale -f shop.yaml --replicas=1 --dry-run=client
if $THOROUGH; then
  kubectl scale deployment --all --replicas=0 --timeout=10s -o name
  kubectl scale deployment web missing --replicas=0
  kubectl scale deployment missing --replicas=1
  kubectl scale deployment -l app=missing --replicas=1
  kubectl scale configmap settings --replicas=1
  since 34 kubectl scale deployment web
  kubectl scale deployment web --replicas=-1
fi

# label and annotate
kubectl label configmap settings tier=front owner=team-a
kubectl label configmap settings tier=back
kubectl label cm/settings tier=back --overwrite -o yaml
kubectl label configmap settings owner- missing-
kubectl label configmap settings tier=back --dry-run=client
kubectl label configmap settings absent-
since 36 kubectl label configmap settings tier=back
kubectl label configmap settings a=b --resource-version=1
kubectl label node worker2 disk=ssd --overwrite
kubectl label deployments --all -A checked=yes --dry-run=server
kubectl label namespace default pod-security.kubernetes.io/warn=baseline
kubectl label deployment shop web --list
kubectl label --local -f shop.yaml stage=test app- -o yaml
printf 'apiVersion: v1\nkind: Pod\nmetadata: web\n' | kubectl label --local -f - a=b
if $THOROUGH; then
  kubectl label configmap settings 'tier=not valid'
  kubectl label configmap settings 'not valid=1'
  kubectl label configmap settings a=b a-
  kubectl label configmap a=b settings
  kubectl label configmap settings
  kubectl label configmap a=b
fi
kubectl annotate configmap settings note='a=b, <c>' -o yaml
kubectl annotate configmap settings note=other
kubectl annotate configmap settings --list
kubectl annotate -f others.yaml note-
kubectl annotate deployment web kubernetes.io/change-cause=first
kubectl annotate deployment web kubernetes.io/change-cause=second
kubectl annotate deployment -l app=web --all a=b

# taint
kubectl taint node worker1 dedicated=db:NoSchedule maintenance:PreferNoSchedule
kubectl taint nodes worker1 dedicated=web:NoSchedule
kubectl taint nodes worker1 dedicated=web:NoSchedule --overwrite
kubectl taint node worker1 maintenance- spot:PreferNoSchedule
kubectl taint no worker1 dedicated:NoSchedule- spot-
if $THOROUGH; then
  kubectl taint node worker1 dedicated:NoExecute- spot-
  kubectl taint node -l disk=ssd fast=yes:NoSchedule --dry-run=client
  kubectl taint nodes --all a=b:NoSchedule --dry-run=server
  kubectl taint node worker1 dedicated=db:Never
  kubectl taint node worker1 dedicated=db
  kubectl taint node worker1 a:NoSchedule a-
  kubectl taint node a:NoSchedule
  kubectl taint pod web a:NoSchedule
  kubectl taint worker1 a:NoSchedule
fi

# set
kubectl set image deployment shop web=nginx:1.27 setup=busybox:1.36
kubectl set image deployment shop web=nginx:1.27
kubectl set image deployment/web cronjob/clock '*=nginx:1.26'
kubectl set image deployment/web wrong=nginx nginx=nginx:1.25
if $THOROUGH; then
  kubectl set image --local -f shop.yaml web-cache=redis:7 -o yaml
  kubectl set image configmap settings a=b
  kubectl set image deployment web nginx=
  kubectl set image deployment web
fi
kubectl set resources deployment web --requests=cpu=3900m
since 34 kubectl set resources deployment shop -c 'web*' --limits=memory=0.5Gi --requests=cpu=100m $dry
if $THOROUGH; then
  kubectl set resources deployment web --limits=cpu=1
  kubectl set resources deployment web -c wrong --limits=cpu=4
  kubectl set resources deployment web --limits=cpu
fi
kubectl set env deployment/shop -c web MODE=test EMPTY= -e DEBUG=1
kubectl set env deployment/shop --from=configmap/settings --keys=log.level --prefix=APP_
kubectl set env deployment/shop --from=secret/database -c web-cache
printf 'FIRST=1 # comment\nSECOND=2\n' | kubectl set env deployment/web -
kubectl set env deployment --all --list
kubectl set env deployment/shop DEBUG- APP_LOG_LEVEL-
if $THOROUGH; then
  kubectl set env deployment/shop MODE=live --overwrite=false
  kubectl set env deployment/shop -c wrong A=b
  kubectl set env deployment/shop 'A B=c'
fi
kubectl set serviceaccount deployment web builder
kubectl set sa deployment web builder
kubectl set subject rolebinding viewers --user=jane --user=john --group=staff --serviceaccount=:builder -o yaml
kubectl set subject rolebinding viewers
kubectl set subject deployment web --user=jane

# expose, and the selector of a Service
kubectl expose deployment shop $dry
kubectl expose deployment shop --port=80 --target-port=http --type=NodePort --name=public -l tier=edge -o yaml
kubectl expose service public --name=copy --port=8080 --session-affinity=ClientIP --external-ip=192.0.2.1 -n default $dry
kubectl expose -f shop.yaml --cluster-ip=None --port=53 --protocol=UDP --selector=a=b --dry-run=server
kubectl expose deployment web --port=80 --overrides='{"spec":{"publishNotReadyAddresses":true}}' --dry-run=client -o json
if $THOROUGH; then
  kubectl expose deployment web
  kubectl expose deployment web --port=http
  kubectl expose deployment web --port=80 --type=nodeport
  kubectl expose cronjob clock --port=80
fi
kubectl set selector service public version=green,app=web
kubectl set selector service public 'app in (a,b)'
kubectl set selector deployment web app=web

# Pods
kubectl create -f - <<'END'
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "solo"}, "spec": {"containers": [{"name": "main", "image": "nginx"}]}}
END
kubectl expose pod solo --port=80
kubectl label pods --field-selector=metadata.name=solo app=solo
since 34 kubectl expose pod solo --port=80 --save-config -o yaml
kubectl set image pod solo main=nginx:1.27
kubectl set env pod solo A=b

# autoscale
since 34 kubectl autoscale deployment web
kubectl autoscale deployment web --min=5 --max=2
kubectl autoscale configmap settings --max=2
since 34 kubectl autoscale deployment web --min=2 --max=10 --cpu=70% --memory=200 $dry
since 34 kubectl autoscale deployment web --max=3 --cpu-percent=80
if $THOROUGH; then
  since 34 kubectl autoscale -f shop.yaml --name=other --max=3 --cpu=0.5k -o yaml
  since 34 kubectl autoscale deployment web --max=3 --cpu=lots
  since 34 differs "autoscale reports the server's error, and does not try autoscaling/v1" kubectl autoscale deployment web --max=3
fi
