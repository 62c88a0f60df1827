apiVersion: v1
kind: Pod
metadata: {name: customer}
spec:
  nodeName: worker1
  containers:
    - name: customer
      image: busybox
      command: [sleep, infinity]
      readinessProbe: {exec: {command: [wget, -q, -T, "1", -O, /dev/null, "http://shop.store"]}, periodSeconds: 2, timeoutSeconds: 2}
