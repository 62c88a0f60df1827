# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-directory
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: ${name}}
      spec:
        capacity: {storage: ${size}Gi}
        accessModes: [ReadWriteOnce]
        storageClassName: on-node
        local: {path: /srv/${name}}
        nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node01]}]}]}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: ${name}}
      spec: {storageClassName: on-node, accessModes: [ReadWriteOnce], resources: {requests: {storage: ${size}Gi}}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: viewer}
      spec:
        volumes: [{name: data, persistentVolumeClaim: {claimName: ${name}}}]
        containers: [{name: viewer, image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
equivalent:
  - mutants: [persistentvolume/routes.nodeAffinity]
    because:
      en: The taint of the control plane keeps the pod on node01.
      ko: 컨트롤 플레인에는 테인트가 있어서 Pod는 node01에서 실행됩니다.
