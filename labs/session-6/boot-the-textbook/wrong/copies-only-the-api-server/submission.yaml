# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: boot-the-textbook
# Guesses the defects, and starts the API servers without their controller managers and schedulers.
steps:
  - {task: plan, answer: {id: defects, value: "services,etcd"}}
  - answer: {id: defects, value: "pods,names"}
  - {task: plug, node: {name: master2, command: &copy ["cd /etc/kubernetes; cp manifest/kube-apiserver.yaml manifests/"]}}
  - node: {name: master3, command: *copy}
answers: {address: 10.96.0.1}
expect: {fails: [plan/defects, plug/servers, your-turn/complete]}
