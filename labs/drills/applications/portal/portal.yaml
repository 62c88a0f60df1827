apiVersion: v1
kind: Namespace
metadata: {name: portal}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: notice, namespace: portal}
data: {notice.txt: "Today's exam is in room ${room}."}
---
apiVersion: v1
kind: Service
metadata: {name: home, namespace: portal}
spec: {selector: {app: home}, ports: [{name: http, port: 80, targetPort: 8080}]}
---
apiVersion: v1
kind: Service
metadata: {name: courses, namespace: portal}
spec: {selector: {app: courses}, ports: [{name: http, port: 80, targetPort: 8080}]}
---
apiVersion: v1
kind: Service
metadata: {name: grades, namespace: portal}
spec: {selector: {app: grades}, ports: [{name: http, port: 80, targetPort: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: grades, namespace: portal}
spec:
  podSelector: {matchLabels: {app: grades}}
  ingress: [{from: [{namespaceSelector: {matchLabels: {network: edge}}}], ports: [{port: 8080}]}]
---
# The causes patch the paths by their position. causes/ingress-namespace.yaml repeats this manifest.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: portal, namespace: portal}
spec:
  ingressClassName: nginx
  rules:
    - host: portal.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: home, port: {name: http}}}}
          - {path: /courses, pathType: Prefix, backend: {service: {name: courses, port: {name: http}}}}
          - {path: /grades, pathType: Prefix, backend: {service: {name: grades, port: {name: http}}}}
---
# With a rolling update, the old pods would keep serving after a cause has broken the template.
apiVersion: apps/v1
kind: Deployment
metadata: {name: home, namespace: portal, labels: {app: home}}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: home}}
  template:
    metadata: {labels: {app: home}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: home
          image: portal/home:5.${release}
          readinessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 1, periodSeconds: 5}
          volumeMounts: [{name: notice, mountPath: /srv/www/notice.txt, subPath: notice.txt}]
      volumes: [{name: notice, configMap: {name: notice}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: courses, namespace: portal, labels: {app: courses}}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: courses}}
  template:
    metadata: {labels: {app: courses}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: courses
          image: portal/courses:5.${release}
          readinessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 1, periodSeconds: 5}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: grades, namespace: portal, labels: {app: grades}}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: grades}}
  template:
    metadata: {labels: {app: grades}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: grades
          image: portal/grades:5.${release}
          readinessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 1, periodSeconds: 5}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: student, labels: {app: student}}
spec:
  selector: {matchLabels: {app: student}}
  template:
    metadata: {labels: {app: student}}
    spec:
      terminationGracePeriodSeconds: 1
      # This stands for the public DNS record of the load balancer.
      hostAliases: [{ip: 192.0.2.1, hostnames: [portal.example.com]}]
      containers: [{name: student, image: "portal/browser:1.0"}]
