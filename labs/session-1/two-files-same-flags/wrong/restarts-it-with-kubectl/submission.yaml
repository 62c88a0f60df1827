# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: two-files-same-flags
# Believes that a control plane pod is changed like any other pod: deletes it and recreates it with a different flag.
steps:
  - {task: flag, delete: {kind: Pod, name: kube-apiserver-master, namespace: kube-system}}
  - wait: 5s
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: kube-apiserver}
        spec:
          containers: [{name: kube-apiserver, image: "registry.k8s.io/kube-apiserver:v1.36.3", command: [kube-apiserver, --v=3]}]
answers: {services: 10.96.0.0/12, etcd: "https://127.0.0.1:2379", file: manifest, who: stock-bot}
expect: {fails: [flag/with-a-pod, your-turn/effective]}
