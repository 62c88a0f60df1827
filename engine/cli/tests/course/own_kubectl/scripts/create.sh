# Compares: create, with files and with each generator.
# up: --authorization-mode=Node,RBAC
dry='--dry-run=client -o yaml'

# Files
kubectl create deployment blog --image=nginx --replicas=3 $dry | grep -v creationTimestamp > blog.yaml
kubectl create -f blog.yaml --dry-run=client -o json
kubectl create -f blog.yaml --dry-run=server
kubectl create -f blog.yaml --save-config -o yaml
cat > several.yaml <<'END'
apiVersion: v1
kind: ConfigMap
metadata: {name: first, resourceVersion: "7", labels: {wanted: "yes"}}
---
apiVersion: v1
kind: Pod
metadata: {name: Invalid}
spec: {containers: []}
---
apiVersion: v1
kind: Service
metadata: {name: misspelled}
spec: {port: 80}
END
kubectl create -f several.yaml -l wanted=no
kubectl create -f - < several.yaml
kubectl create -f blog.yaml
since 32 kubectl create
since 32 kubectl create pod web
kubectl create service clusterip shop --tcp=80 --dry-run=client -o json > shop.json
kubectl create --raw /api/v1/namespaces/default/services -f shop.json
if $THOROUGH; then
  kubectl create --raw /api/v1/services -f shop.json
  kubectl create --raw api/v1/services -f shop.json
  kubectl create --raw /api/v1/services -f shop.json -o yaml
fi

# Namespaces and policies
kubectl create namespace team $dry
kubectl create ns team -o yaml
kubectl create namespace team
kubectl create namespace Team_A
kubectl create namespace one two
kubectl create quota savings -n team --hard=pods=10,cpu=0.5,memory=1024Mi --scopes=NotTerminating $dry
if $THOROUGH; then
  kubectl create quota savings -n team --hard=pods=10
  kubectl create quota savings --hard=cpu=much
  kubectl create poddisruptionbudget shop --selector=app=shop --min-available=2
  kubectl create pdb shop --selector='app in (b,a),!test,tier=front' --max-unavailable=25% $dry
  kubectl create pdb shop --selector='app!=shop' --min-available=1
  kubectl create pdb shop --selector=app=shop --min-available=half
  kubectl create priorityclass normal --value=1000 --global-default
  kubectl create pc patient --preemption-policy=Never --description='Waits for its turn' $dry
fi

# Workloads
kubectl create deployment web --image=registry.example:5000/team/nginx:1.27 --port=80 -r 0 -o yaml
differs "in JSON, generators can print fields in another order" kubectl create deployment api --image=nginx --dry-run=server -o json
kubectl create deploy pair -n team --image=nginx,redis@sha256:0a --dry-run=client -o json
since 34 kubectl create deployment sleeper --image=busybox --save-config $dry -- sh -c 'sleep 5 && echo "<done>"'
if $THOROUGH; then
  kubectl create deployment web --image=nginx --request-timeout=10s
  since 34 kubectl create deployment web
  since 34 kubectl create deployment web --image=nginx --replicas=99999999999
  kubectl create deployment web --image=nginx --image=redis -- date
  kubectl create deployment web --image=nginx --as=jane
fi
kubectl create job hello --image=busybox $dry -- echo hello
kubectl create job hello
kubectl create cronjob clock --image=busybox --schedule='*/5 * * * *' --restart=Never $dry -- date
kubectl create cj clock --image=busybox --schedule='0 3 * * *' -- date
kubectl create cronjob broken --image=busybox --schedule=often
since 34 kubectl create cronjob clock
kubectl create job manual --from=cronjob/clock $dry
kubectl create job manual --from=cj/clock
kubectl create job manual --from=deployment/web

# ConfigMaps and Secrets
mkdir -p settings/nested
printf 'port = 80\nname = "café"\n' > settings/app.conf
printf '\377\000' > settings/logo.bin
printf '\357\273\277# comment\r\n  MODE=test \r\nURL=http://a/?b=c\n\nFROM_SHELL\n' > app.env
export FROM_SHELL=yes
kubectl create configmap empty
kubectl create cm files --from-file=settings --from-file=other=settings/app.conf --from-literal=n=1,2 --append-hash $dry
kubectl create configmap variables --from-env-file=app.env -o yaml
if $THOROUGH; then
  kubectl create configmap bad --from-literal=a=1 --from-literal=a=2
  kubectl create configmap bad --from-literal='a b=1'
  kubectl create configmap bad --from-literal=a
  kubectl create configmap bad --from-file=missing.txt
  kubectl create configmap bad --from-file=key=settings
  kubectl create configmap bad --from-env-file=settings/logo.bin
  kubectl create configmap bad --from-env-file=settings/app.conf
fi
kubectl create secret generic database --from-literal=password='a&b' --from-file=settings/logo.bin --append-hash -o yaml
kubectl create secret generic database --type=example.com/login
kubectl create secret docker-registry pull --docker-username=bot --docker-password='<x>' --docker-email=bot@mail.example $dry
kubectl create secret docker-registry pull --docker-username=bot
sed -n 's/^ *client-certificate-data: //p' "$KUBECONFIG" | head -n 1 | base64 -d > client.crt
sed -n 's/^ *client-key-data: //p' "$KUBECONFIG" | head -n 1 | base64 -d > client.key
sed -n 's/.*certificate-authority-data: //p' "$KUBECONFIG" | head -n 1 | base64 -d > ca.crt
kubectl create secret tls site --cert=client.crt --key=client.key --dry-run=client
if $THOROUGH; then
  kubectl create secret tls site --cert=client.key --key=client.crt
  kubectl create secret tls site --cert=ca.crt --key=client.key
  kubectl create secret tls site --cert=missing.crt --key=client.key
fi

# Services and Ingresses
kubectl create service clusterip web --tcp=80:8080,443:https -o yaml
kubectl create svc clusterip peers --clusterip=None $dry
kubectl create service nodeport public --tcp=80 --node-port=80
if $THOROUGH; then
  kubectl create service loadbalancer outside --tcp=5678:8080 --dry-run=server
  kubectl create service externalname mail --external-name mail.example $dry
  kubectl create service clusterip bad
  kubectl create service clusterip bad --tcp=70000
  kubectl create service clusterip bad --tcp=80:Web_Port
fi
kubectl create ingress shop --class=nginx --annotation=a=b=c --default-backend=web:http --rule='shop.example/=web:80,tls=shop' \
  --rule='shop.example/api*=api:8080' --rule='www.example/*=web:80,tls=shop' --rule='/health=web:80' --rule='a.example/=web:80,tls' $dry
kubectl create ing simple --rule=shop.example/cart=web:80
kubectl create ingress bad --rule=shop.example=web:80

# Access
kubectl create serviceaccount ci-bot
kubectl create sa ci-bot -n nowhere
kubectl create role developer --verb=get,list,create,get --resource=deployments.apps,po,pods/log,cm --resource-name=web $dry
kubectl create role reader --verb=get,read --resource=pods
if $THOROUGH; then
  kubectl create role all --verb='get,*' --resource='pods,*' -o yaml
  kubectl create role bad --verb=get --resource=gadgets.example.com
  kubectl create role bad --verb=bind --resource=pods
  kubectl create role bad --resource=pods
  kubectl create clusterrole actor --verb=impersonate --resource=users,sa $dry
  kubectl create clusterrole monitor --verb=get --resource=nodes --non-resource-url='/logs/*' -o json
  kubectl create clusterrole combined --aggregation-rule=team=a $dry
  since 34 kubectl create clusterrole bad --aggregation-rule=team
  kubectl create clusterrole bad --verb=list --non-resource-url=/metrics
fi
kubectl create rolebinding bot-reads --role=reader --serviceaccount=default:ci-bot --user=jane --group=staff -o yaml
kubectl create rolebinding jane --role=all --user=jane --as jane
kubectl create rolebinding bad --role=reader --serviceaccount=ci-bot
kubectl create rolebinding bad --role=reader --clusterrole=view
kubectl create clusterrolebinding viewers --clusterrole=view --group=staff
kubectl create token ci-bot --duration=20m --audience=vault -o name
if $THOROUGH; then
  kubectl create token missing
  kubectl create token ci-bot --duration=1m
  kubectl create token ci-bot --bound-object-kind=Pod
fi
