# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-pod-that-returns
# Starts a pod that cannot reach the node's files, and removes the manifest on the node.
steps:
  - {task: stop, kubectl: run helper --image=busybox --restart=Never -- true}
  - wait: 5s
  - node: {name: worker1, command: [rm /etc/kubernetes/manifests/half-price.yaml]}
answers: {starts: 1, file: half-price.yaml}
expect: {fails: [delete/deleted, delete/restarted, stop/with-a-pod, your-turn/stopped]}
