{apiVersion: v1, kind: Namespace, metadata: {name: night}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: index, namespace: night}
spec:
  selector: {matchLabels: {app: index}}
  template:
    metadata: {labels: {app: index}}
    spec:
      schedulerName: mine
      containers: [{name: index, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: invoice, namespace: night}
spec:
  selector: {matchLabels: {app: invoice}}
  template:
    metadata: {labels: {app: invoice}}
    spec:
      schedulerName: mine
      tolerations: [{key: dedicated, value: finance, effect: NoSchedule}]
      containers: [{name: invoice, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: render, namespace: night}
spec:
  selector: {matchLabels: {app: render}}
  template:
    metadata: {labels: {app: render}}
    spec:
      schedulerName: mine
      containers: [{name: render, image: "nginx:1.27", resources: {requests: {cpu: "3"}}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: report, namespace: night}
spec:
  selector: {matchLabels: {app: report}}
  template:
    metadata: {labels: {app: report}}
    spec:
      schedulerName: mine
      containers: [{name: report, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
