apiVersion: v1
kind: ConfigMap
metadata: {name: jobs}
data:
  jobs.yaml: |
    apiVersion: v1
    kind: List
    items:
      - apiVersion: v1
        kind: Pod
        metadata: {name: job-1, labels: {app: job}}
        spec:
          schedulerName: packer
          terminationGracePeriodSeconds: 0
          containers: [{name: main, image: "nginx:1.27", resources: {requests: {cpu: "1", memory: 2Gi}}}]
      - apiVersion: v1
        kind: Pod
        metadata: {name: job-2, labels: {app: job}}
        spec: &large
          schedulerName: packer
          terminationGracePeriodSeconds: 0
          containers: [{name: main, image: "nginx:1.27", resources: {requests: {cpu: "2", memory: 4Gi}}}]
      - {apiVersion: v1, kind: Pod, metadata: {name: job-3, labels: {app: job}}, spec: *large}
      - {apiVersion: v1, kind: Pod, metadata: {name: job-4, labels: {app: job}}, spec: *large}
