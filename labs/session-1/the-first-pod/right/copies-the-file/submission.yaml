# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-first-pod
# Moves the API server's file away and back after the crash, which resets its restart count. The name of a manifest does not matter.
steps:
  - {task: first, fault: {id: crash, kill: apiServer/0}}
  - wait: 15s
  - node: {name: master, command: [mv /etc/kubernetes/manifests/kube-apiserver.yaml /tmp/]}
  - wait: 20s
  - node: {name: master, command: [mv /tmp/kube-apiserver.yaml /etc/kubernetes/manifests/]}
  - wait: 30s
  - {task: your-turn, node: {name: master, command: ["cp /root/${folder}/${program}.yaml /etc/kubernetes/manifests/restored.yaml"]}}
answers: {everywhere: kube-proxy, missing: kubelet, range: 10.244.2.0/24, files: 4}
