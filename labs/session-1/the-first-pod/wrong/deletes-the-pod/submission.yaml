# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-first-pod
# Believes that deleting the pod stops the API server, as it would a web server. Mistakes the machine's address for the pod address
# range.
steps:
  - {task: first, delete: {kind: Pod, name: kube-apiserver-master, namespace: kube-system}}
answers: {everywhere: kube-proxy, missing: kubelet, range: 10.0.0.12, files: 4}
expect: {fails: [map/range, first/restarted, your-turn/complete]}
