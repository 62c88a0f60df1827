# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: the-first-pod
# Believes that the API server ends with its pod, as a web server would. Takes the machine's addresses for those of its pods.
steps:
  - {task: first, delete: {kind: Pod, name: kube-apiserver-master, namespace: kube-system}}
answers: {everywhere: kube-proxy, missing: kubelet, range: 10.0.0.12, files: 4}
expect: {fails: [map/range, first/restarted]}
