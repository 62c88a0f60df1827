apiVersion: v1
kind: Namespace
metadata: {name: bakery}
---
apiVersion: v1
kind: Pod
metadata: {name: bread, namespace: bakery, labels: {app: bread}}
spec: {containers: [{name: web, image: "cafe/bread"}]}
---
apiVersion: v1
kind: Service
metadata: {name: bread, namespace: bakery}
spec:
  selector: {app: bread}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: bread, namespace: bakery}
spec:
  parentRefs: [{name: cafe, namespace: default, sectionName: https}]
  hostnames: [cafe.example]
  rules:
    - matches: [{path: {type: PathPrefix, value: /bread}}]
      backendRefs: [{name: bread, port: 80}]
---
apiVersion: v1
kind: Namespace
metadata: {name: guests}
---
apiVersion: v1
kind: Pod
metadata: {name: login, namespace: guests, labels: {app: login}}
spec: {containers: [{name: web, image: "guests/login"}]}
---
apiVersion: v1
kind: Service
metadata: {name: login, namespace: guests}
spec:
  selector: {app: login}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: login, namespace: guests}
spec:
  parentRefs: [{name: cafe, namespace: default, sectionName: https}]
  hostnames: [cafe.example]
  rules:
    - matches: [{path: {type: PathPrefix, value: /login}}]
      backendRefs: [{name: login, port: 80}]
