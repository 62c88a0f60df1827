{apiVersion: v1, kind: Namespace, metadata: {name: task3}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, namespace: task3}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: progress, namespace: task3}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: support}
rules: [{apiGroups: [""], resources: [secrets], verbs: [get, list]}]
