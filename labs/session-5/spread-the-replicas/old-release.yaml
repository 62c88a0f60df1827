apiVersion: v1
kind: Pod
metadata: {name: old-release, namespace: pay, labels: {app: checkout, team: pay}}
spec: {nodeName: worker3, containers: [{name: checkout, image: "nginx:1.27"}]}
