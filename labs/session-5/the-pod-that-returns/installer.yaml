apiVersion: v1
kind: Pod
metadata: {name: installer, namespace: kube-system}
spec:
  nodeName: worker1
  restartPolicy: Never
  containers:
    - name: installer
      image: busybox
      command: [sh, -c, 'echo "$MANIFEST" > /manifests/half-price.yaml']
      env:
        - name: MANIFEST
          value: |-
            apiVersion: v1
            kind: Pod
            metadata:
              name: sale
            spec:
              containers:
                - name: shop
                  image: nginx:1.27
      volumeMounts: [{name: manifests, mountPath: /manifests}]
  volumes: [{name: manifests, hostPath: {path: /etc/kubernetes/manifests}}]
