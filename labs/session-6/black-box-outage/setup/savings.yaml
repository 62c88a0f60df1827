apiVersion: v1
kind: ResourceQuota
metadata: {name: savings, namespace: store, annotations: {note: "finance: 10 pods are enough"}}
spec: {hard: {pods: "0"}}
