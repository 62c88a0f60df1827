apiVersion: v1
kind: Pod
metadata: {name: migration, namespace: kube-system}
spec:
  nodeName: worker1
  terminationGracePeriodSeconds: 1
  containers:
    - name: lock
      image: bitnami/kubectl
      command:
        - sh
        - -c
        - |
          while true; do
            now=$(date -u +%Y-%m-%dT%H:%M:%S.000000Z)
            kubectl patch lease ${lease} -p '{"spec": {"holderIdentity": "migration", "renewTime": "'$now'"}}'
            sleep 10
          done
