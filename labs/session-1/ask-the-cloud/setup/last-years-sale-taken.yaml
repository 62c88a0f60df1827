apiVersion: v1
kind: Service
metadata: {name: last-years-sale, namespace: "${team}", annotations: {note: No longer in use.}}
spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.80, selector: {app: last-years-sale}, ports: [{port: 80}]}
