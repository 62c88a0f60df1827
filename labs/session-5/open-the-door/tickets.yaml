apiVersion: v1
kind: Namespace
metadata: {name: tickets}
---
apiVersion: v1
kind: Namespace
metadata: {name: guests}
---
apiVersion: v1
kind: Pod
metadata: {name: tickets, namespace: tickets, labels: {app: tickets}}
spec: {nodeName: worker2, containers: [{name: web, image: shop/web, ports: [{containerPort: 8080}]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: neighbor, namespace: tickets}
spec: {nodeName: worker1, containers: [{name: client, image: busybox, command: [sleep, infinity]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: passerby}
spec: {nodeName: worker1, containers: [{name: client, image: busybox, command: [sleep, infinity]}]}
---
# Whoever creates a pod chooses its labels, so a policy must not trust them in every namespace.
apiVersion: v1
kind: Pod
metadata: {name: guest, namespace: guests, labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/component: controller}}
spec: {nodeName: worker1, containers: [{name: client, image: busybox, command: [sleep, infinity]}]}
---
apiVersion: v1
kind: Service
metadata: {name: tickets, namespace: tickets}
spec: {selector: {app: tickets}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: tickets, namespace: tickets}
spec:
  rules:
    - host: tickets.example
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: tickets, port: {number: 80}}}}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: tickets, namespace: tickets}
spec: {podSelector: {}}
