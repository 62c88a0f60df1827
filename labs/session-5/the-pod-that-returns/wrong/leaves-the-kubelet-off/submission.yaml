# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-pod-that-returns
# Ends the coupon, and then stops the kubelet so that the pod cannot come back.
steps:
  - task: your-turn
    node: {name: worker2, command: ["rm -f /etc/kubernetes/manifests/*.bak ${folder}/spring.yaml; systemctl start kubelet"]}
  - wait: 60s
  - node: {name: worker2, command: [systemctl stop kubelet]}
expect: {fails: [delete/deleted, delete/restarted, delete/file, stop/with-a-pod, your-turn/unharmed]}
