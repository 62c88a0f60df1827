- apiVersion: storage.k8s.io/v1
  kind: StorageClass
  metadata: {name: local}
  provisioner: kubernetes.io/host-path
- apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: default}
  spec: {selector: {app: web}, ports: [{port: 80}]}
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata: {name: web, namespace: default}
  spec: {selector: {matchLabels: {app: web}}, maxUnavailable: 1}
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: web, namespace: default}
  spec:
    replicas: 4
    revisionHistoryLimit: 1
    selector: {matchLabels: {app: web}}
    template:
      metadata: {labels: {app: web}}
      spec:
        containers:
          - {name: main, image: "nginx:1.27", readinessProbe: {httpGet: {path: /, port: 80}}}
        # The default of five minutes is longer than any fault, so no pod would be evicted.
        tolerations: &impatient
          - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
          - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: db, namespace: default}
  spec:
    replicas: 2
    serviceName: db
    persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
    selector: {matchLabels: {app: db}}
    template:
      metadata: {labels: {app: db}}
      spec:
        containers: [{name: main, image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
        tolerations: *impatient
    volumeClaimTemplates:
      - metadata: {name: data}
        spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
- apiVersion: apps/v1
  kind: DaemonSet
  metadata: {name: agent, namespace: default}
  spec:
    selector: {matchLabels: {app: agent}}
    template:
      metadata: {labels: {app: agent}}
      spec: {containers: [{name: main, image: "nginx:1.27"}]}
- apiVersion: batch/v1
  kind: Job
  metadata: {name: batch, namespace: default}
  spec:
    completions: 4
    parallelism: 2
    backoffLimit: 1000
    template:
      metadata: {labels: {app: batch}}
      spec:
        restartPolicy: Never
        containers: [{name: main, image: "busybox:1.36", command: [sleep, "8"]}]
- apiVersion: batch/v1
  kind: CronJob
  metadata: {name: tick, namespace: default}
  spec:
    schedule: "* * * * *"
    concurrencyPolicy: Forbid
    successfulJobsHistoryLimit: 1
    jobTemplate:
      spec:
        backoffLimit: 1000
        template:
          metadata: {labels: {app: tick}}
          spec:
            restartPolicy: OnFailure
            containers: [{name: main, image: "busybox:1.36", command: [sleep, "5"]}]
