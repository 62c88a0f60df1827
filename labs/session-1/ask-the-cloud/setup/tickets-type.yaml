apiVersion: v1
kind: Service
metadata: {name: tickets}
spec: {type: NodePort, loadBalancerIP: 192.0.2.80, selector: {app: tickets}, ports: [{port: 80}]}
