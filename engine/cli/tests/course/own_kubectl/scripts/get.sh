# Compares: get with tables, wait, events, top, api-resources, api-versions, explain, cluster-info.
# up: --nodes=2 --metrics-server

cat > shop.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web, example.com/tier: front}}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - {name: nginx, image: nginx, resources: {requests: {memory: 1Gi}}}
      - {name: cache, image: redis}
---
apiVersion: v1
kind: Service
metadata:
  name: web
  labels: {kubernetes.io/cluster-service: "true", kubernetes.io/name: Shop}
spec: {selector: {app: web}, ports: [{name: https, port: 443}]}
---
apiVersion: v1
kind: Pod
metadata: {name: huge}
spec:
  containers: [{name: app, image: nginx, resources: {requests: {cpu: "500", memory: 200Mi}}}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pizzas.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: pizzas, singular: pizza, kind: Pizza, shortNames: [pz], categories: [food]}
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns:
    - {name: Note, type: string, jsonPath: .spec.note}
    - {name: Slices, type: integer, jsonPath: .spec.slices, priority: 1}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            description: "A pizza.\n\n  It is described in a line that is much too long for the eighty columns of a terminal."
            required: [slices]
            properties:
              note: {type: string}
              slices: {type: integer}
              size: {type: string, enum: ["", S, M, L, XL]}
              toppings: {type: object, additionalProperties: {type: array, items: {type: string}}}
END
kubectl create -f shop.yaml
following 4 kubectl get pods -l app=web --watch --field-selector spec.nodeName=worker1 --output-watch-events
advance 2m
kubectl create -f - <<'END'
{"apiVersion": "example.com/v1", "kind": "Pizza", "metadata": {"name": "funghi"}, "spec": {"slices": 8, "note": "매운 \u001b[1m\nhot"}}
END

# Tables
kubectl get pods
kubectl get pods -A -o wide
kubectl get no -L kubernetes.io/hostname,disk --no-headers
kubectl get all --show-labels
kubectl get deploy,rs,secrets,pods --selector app=web --chunk-size=1
kubectl get pod/huge svc/web pod/none deploy/web
kubectl get namespaces,services -A --no-headers
kubectl get food --show-kind
kubectl get pz funghi -o wide
kubectl get -f shop.yaml
kubectl get deployment web --subresource=scale
kubectl get services,nodes --server-print=false
kubectl get events --field-selector reason=ScalingReplicaSet
kubectl get pods --sort-by='.spec.containers[0].resources.requests.memory'
kubectl get pods --sort-by=spec.nodeName
differs "the real kubectl reports no resources for an invalid --sort-by" kubectl get pods --sort-by=.spec.node

# Nothing found, and mistakes
kubectl get secrets
kubectl get pv
if $THOROUGH; then
  kubectl get jobs -A
  kubectl get pod none --ignore-not-found
  kubectl get pod none -n nowhere
  kubectl get pods --as jane
  kubectl get pods -l 'app in web'
  kubectl get pods --field-selector spec.color=red
  kubectl get pod web -A
fi
kubectl get pots
kubectl get
kubectl get pods -o name --show-labels
kubectl get pods --output-watch-events

# Raw requests and watches
kubectl get --raw '/readyz?verbose'
kubectl get --raw '/api/v1/nodes/none?pretty=true&a=b,c+d'
kubectl get --raw version
following 3 kubectl get lease worker1 -n kube-node-lease -w -o custom-columns=NODE:.metadata.name,RENEWED:.spec.renewTime
following 2 kubectl get lease worker1 -n kube-node-lease --watch-only
following 4 kubectl get leases -n kube-node-lease --watch -o name
following 1 kubectl get services -w -o json --output-watch-events
kubectl get services --watch --request-timeout=1s
kubectl get pods,services --watch
kubectl get services web kubernetes -w

# wait
kubectl create -f - <<'END'
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "late"}, "spec": {"containers": [{"name": "app", "image": "nginx"}]}}
END
waiting kubectl wait --for=condition=Ready pod/late
kubectl wait --for=condition=podscheduled=false pod huge --timeout=0
kubectl wait --for=condition=Ready pods --all --timeout=0
kubectl wait --for='jsonpath={.status.conditions[?(@.type=="Available")].status}=True' deploy/web --timeout=0 -o name
kubectl wait --for='jsonpath={.status.conditions[*].status}=True' deploy/web --timeout=0
waiting kubectl wait --for=jsonpath=.status.podIP pod/huge --timeout=1s
if $THOROUGH; then
  kubectl wait --for=create service/web
  kubectl wait --for=delete pod/none
  kubectl wait --for=condition=Ready pods -l app=none
  kubectl wait --for=ready pod/late
  kubectl wait --for='jsonpath={.status.phase}=' pod/late
fi

# events
kubectl events --for deployment/web
kubectl events -A --types=warning --for pod/huge --no-headers
if $THOROUGH; then
  kubectl events --for deploy/web -o yaml
  following 2 kubectl events --for deploy/web --watch
  kubectl events -n kube-public
  kubectl events --for web
  kubectl events --types=Error
fi

# top
since 32 kubectl top nodes
kubectl top node worker1 --show-capacity --no-headers
kubectl top pods -A --sort-by=memory --sum
if $THOROUGH; then
  kubectl top pod -l app=web --containers
  kubectl top pod huge
  kubectl top pods -n kube-public
  kubectl top pods --sort-by=name
fi

# Discovery
kubectl api-resources -o wide
kubectl api-resources --namespaced=false --verbs=list,delete --sort-by=kind -o name
since 34 kubectl api-resources --api-group=example.com -o json
kubectl api-versions
since 32 kubectl cluster-info -n default
kubectl explain pods
kubectl explain deployments.apps.spec.strategy --recursive
if $THOROUGH; then
  kubectl explain po.spec.containers.imagePullPolicy
  kubectl explain hpa.spec --api-version=autoscaling/v1
  kubectl explain pizza.spec
  kubectl explain pod.spec.container
  kubectl explain pod --api-version=v2
  kubectl explain pots
fi
