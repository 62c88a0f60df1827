# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-first-pod
# Guesses two answers, and replaces the Deployment with a bare pod.
steps:
  - {task: map, answer: {id: missing, value: etcd}}
  - answer: {id: missing, value: kube-apiserver}
  - {task: first, fault: {id: crash, kill: apiServer/0}}
  - answer: {id: files, value: 3}
  - answer: {id: files, value: 5}
  - {task: your-turn, kubectl: delete deployment storefront}
  - node: {name: master, command: ["mv /root/${folder}/${program}.yaml /etc/kubernetes/manifests/"]}
  - kubectl: run storefront --image=nginx
answers: {everywhere: kube-proxy, range: 10.244.2.0/24}
expect: {fails: [map/missing, first/files, your-turn/serves]}
