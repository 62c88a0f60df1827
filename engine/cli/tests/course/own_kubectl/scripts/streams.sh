# Compares: run, logs, exec, attach, cp, debug and port-forward.

# run: generated manifests
kubectl run web --image=nginx --dry-run=client -o yaml
kubectl run web --image=nginx --dry-run=client -o json
kubectl run web -n shop --image=nginx:1.27 --port=80 -l tier=front,app=web --env=A=1 --env 'B=x=y,z' --env=C= \
  --annotations=note=a,b --image-pull-policy=Never --restart=Never --privileged --dry-run=client -o yaml
kubectl run job --image=busybox --dry-run=client -o yaml --command -- sh -c 'echo "<a> & b"; sleep 3600'
kubectl run web --image=nginx --port=80 --expose -l app=web --dry-run=client -o yaml
kubectl run shell --image=busybox -it --attach=false --dry-run=client -o yaml -- sh
kubectl run web --image=nginx --overrides='{"spec": {"serviceAccountName": "robot", "nodeSelector": {"disk": "ssd"}}}' --dry-run=client -o yaml
kubectl run web --image=nginx --override-type=strategic --dry-run=client -o 'jsonpath={.spec.containers}' \
  --overrides='{"spec": {"containers": [{"name": "web", "resources": {"requests": {"cpu": "100m"}}}]}}'
kubectl run web --image=nginx --override-type=json --overrides='[{"op": "remove", "path": "/metadata/labels"}]' --dry-run=server

# run: mistakes
kubectl run web
kubectl run --image=nginx
if $THOROUGH; then
  kubectl run web --image=NGINX
  kubectl run web --image=nginx -t
  kubectl run web --image=nginx --rm
  kubectl run web --image=nginx --restart=never
  kubectl run web --image=nginx --expose
  kubectl run web --image=nginx --port=http
  kubectl run web --image=nginx --env=A
  kubectl run web --image=nginx -l app
  kubectl run web --image=nginx --overrides='{spec'
  kubectl run Web --image=nginx
fi

kubectl run web --image=nginx:1.27 --labels=app=web --port=80 --expose
kubectl run web --image=nginx
kubectl run once --image=busybox --restart=Never -- sh -c 'seq 15; printf end'
kubectl run crash --image=busybox -- sh -c 'date; exit 1'
kubectl run unplaced --image=nginx --overrides='{"spec": {"nodeSelector": {"disk": "none"}}}' -o name
kubectl create deployment shop --image=nginx --replicas=2
kubectl create -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: two, labels: {app: web}}
spec:
  securityContext: {runAsUser: 1000}
  initContainers: [{name: first, image: busybox, command: [echo, prepared]}]
  containers:
    - {name: app, image: busybox, command: [sh, -c, 'seq 12; sleep 1d'], readinessProbe: {exec: {command: ['true']}}}
    - {name: side, image: busybox, command: [sh, -c, 'echo side; sleep 1d']}
END
advance 30s

# logs
kubectl logs once
kubectl logs pod/once --tail=2 --prefix
kubectl logs once --timestamps --limit-bytes=70 --since=1h
kubectl logs once --since-time=2020-01-01T09:00:00+09:00 --tail 1
kubectl logs -f once --tail=3
kubectl logs crash -p
kubectl logs two
kubectl logs two first
unordered kubectl logs two --all-containers --prefix
unordered kubectl logs --selector app=web --prefix
kubectl logs -l app=none
kubectl logs deployment/shop
since 31 unordered kubectl logs deploy/shop --all-pods
kubectl logs svc/web
if $THOROUGH; then
  kubectl logs web -p
  kubectl logs web -p --ignore-errors
  kubectl logs nobody
  kubectl logs
  kubectl logs web -l app=web
  kubectl logs cm/kube-root-ca.crt
  kubectl logs -f two --all-containers --max-log-requests=2
  kubectl logs two -c third
fi

# exec and attach
kubectl exec web -- cat /etc/hostname
kubectl exec two -- sh -c 'echo out; echo error >&2; exit 3'
kubectl exec deploy/shop -- hostname
printf 'a\nb c\n' | kubectl exec -it two -c side -- wc -w
since 31 kubectl exec web cat /etc/hostname
kubectl exec web
if $THOROUGH; then
  kubectl exec once -- true
  kubectl exec unplaced -- true
  kubectl exec svc/kubernetes -- true
  kubectl exec web -- no-such-program
  kubectl attach once
fi
kubectl run reader --image=busybox -i --attach=false --restart=Never -- sh -c 'read line; echo "got $line"'
advance 10s
echo hello | kubectl attach -iq reader

# cp
mkdir -p site/empty site/css && echo one > site/index.html && echo two > site/css/a.css
kubectl cp site web:/tmp
kubectl cp site/index.html default/two:/tmp/page.html --no-preserve
kubectl exec web -- find /tmp/site
kubectl cp web:tmp/site back && find back | sort && cat back/css/a.css
kubectl cp two:tmp/page.html page.html -c app && cat page.html
kubectl cp missing web:/tmp
differs "the real kubectl can miss the failure of tar" kubectl cp web:/missing back
kubectl cp site web:/no/such/folder
kubectl cp site back
kubectl cp site nobody:/tmp

# debug
kubectl debug web --profile=general --image=busybox -- sleep 100
kubectl debug web --profile=netadmin --image=busybox -c second --target=web --env=A=1 --arguments-only -- sleep 1
differs "debug rejects a used name itself" kubectl debug web --profile=general --image=busybox -c second 2>errors
cat errors
echo 'securityContext: {runAsUser: 0}' > root.yaml
since 31 kubectl debug two --profile=sysadmin --image=busybox -c root --custom=root.yaml
since 34 kubectl debug two --profile=general --image=busybox -c more --copy-to=copy
since 31 kubectl debug two --profile=restricted -c app --copy-to=other --keep-labels --same-node --share-processes=false -- sleep 5
since 31 kubectl debug once --profile=baseline --copy-to=again '--set-image=*=alpine' --replace
since 34 kubectl debug node/worker1 --profile=general --image=busybox -- sh -c 'ls /host'
since 36 kubectl debug node/worker1 --image=busybox
kubectl debug web
kubectl debug web --image=busybox --profile=root
kubectl debug deployment/shop --profile=general --image=busybox

# port-forward
kubectl port-forward web
kubectl port-forward unplaced 8080:80
kubectl port-forward svc/web 8080:81
kubectl port-forward web :https

# run with a session
printf 'echo hello\nexit\n' | waiting kubectl run shell --image=busybox --rm -it --restart=Never -- sh
waiting kubectl run quick --image=busybox --rm -it --restart=Never -- echo hello

# The Pod never becomes ready, so kubectl does not race with its end to attach.
waiting kubectl run short --image=busybox --rm -i --restart=Never \
  --overrides='{"spec": {"readinessGates": [{"conditionType": "never"}]}}' -- sh -c 'echo bye; exit 4'
