# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-first-pod
steps:
  - {task: first, fault: {id: crash, kill: apiServer/0}}
  - {task: your-turn, node: {name: master, command: ["mv /root/${folder}/${program}.yaml /etc/kubernetes/manifests/"]}}
answers: {everywhere: kube-proxy, missing: kubelet, range: 10.244.2.0/24, files: 4}
