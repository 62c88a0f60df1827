# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: two-files-same-flags
# Starts a pod that cannot reach the file, and later sets a time that only begins like 24h.
steps:
  - {task: flag, kubectl: run bystander --image=nginx}
  - wait: 5s
  - node: {name: master, command: ["sed -i s/--v=2/--v=3/ /etc/kubernetes/manifests/kube-apiserver.yaml"]}
  - task: your-turn
    node: {name: master, command: ["sed -i 's/--event-t.*/--event-ttl=24h30m/' /etc/kubernetes/manifests/kube-apiserver.yaml"]}
  - node: {name: master, command: ["rm -f /etc/kubernetes/manifests/kube-apiserver.yaml.bak"]}
answers: {services: 10.96.0.0/12, etcd: "https://127.0.0.1:2379", file: manifest, who: review-bot}
expect: {fails: [flag/with-a-pod, your-turn/effective]}
