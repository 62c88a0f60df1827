branch=$(kubectl logs deployment/till | sed -n 's#^reading /srv/\(.*\)/prices.txt#\1#p')
kubectl patch deployment till -p "
spec:
  template:
    spec:
      volumes: [{name: prices, emptyDir: {}}, {name: logs, emptyDir: {}}]
      initContainers:
      - {name: prices, image: cafe/prices, volumeMounts: [{name: prices, mountPath: /out}]}
      - {name: shipper, image: cafe/shipper, restartPolicy: Always, volumeMounts: [{name: logs, mountPath: /logs}]}
      containers:
      - name: till
        volumeMounts: [{name: prices, mountPath: /srv/$branch}, {name: logs, mountPath: /var/log/$branch}]
"
labkit clock +30s
