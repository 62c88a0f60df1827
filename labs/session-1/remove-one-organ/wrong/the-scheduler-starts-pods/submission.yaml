# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: remove-one-organ
# Believes that the scheduler runs the pod, so that no pod exists without it.
steps:
  - {task: no-controller-manager, stop: controllerManager/0}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-controller-manager, labels: {app: without-controller-manager}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: without-controller-manager}}
          template:
            metadata: {labels: {app: without-controller-manager}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait: 10s
  - start: controllerManager/0
  - wait: 30s
  - {task: no-scheduler, stop: scheduler/0}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-scheduler, labels: {app: without-scheduler}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: without-scheduler}}
          template:
            metadata: {labels: {app: without-scheduler}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait: 10s
  - start: scheduler/0
  - wait: 30s
  - {task: no-kubelet, stop: kubelet/worker1}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-kubelet, labels: {app: without-kubelet}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: without-kubelet}}
          template:
            metadata: {labels: {app: without-kubelet}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait: 10s
  - start: kubelet/worker1
  - wait: 20s
  - {task: no-api-server, stop: apiServer/0}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-api-server, labels: {app: without-api-server}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: without-api-server}}
          template:
            metadata: {labels: {app: without-api-server}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait: 10s
  - start: apiServer/0
  - wait: 20s
  - {task: no-etcd, stop: etcd/etcd1}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-etcd, labels: {app: without-etcd}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: without-etcd}}
          template:
            metadata: {labels: {app: without-etcd}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait: 10s
  - start: etcd/etcd1
  - wait: 20s
  - task: whole-again
    create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: whole, labels: {app: whole}}
        spec:
          replicas: 3
          selector: {matchLabels: {app: whole}}
          template:
            metadata: {labels: {app: whole}}
            spec: {containers: [{name: nginx, image: nginx}]}
answers:
  without-controller-manager: deployment
  without-scheduler: deployment
  without-kubelet: assigned
  without-api-server: nothing
  without-etcd: nothing
expect: {fails: [no-scheduler/stuck, your-turn/running]}
