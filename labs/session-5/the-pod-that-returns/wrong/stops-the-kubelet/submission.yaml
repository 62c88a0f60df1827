# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-pod-that-returns
# Puts the manifest back behind a stopped kubelet, and stops only the container of the coupon.
steps:
  - task: stop
    kubectl: debug node/worker1 --profile=general --image=busybox -- mv /host/etc/kubernetes/manifests/half-price.yaml /host/etc/
  - wait: 25s
  - node: {name: worker1, command: ["systemctl stop kubelet; mv /etc/half-price.yaml /etc/kubernetes/manifests/"]}
  - task: your-turn
    node: {name: worker2, command: ["systemctl stop kubelet; crictl stop $(crictl ps | grep coupon | cut -d' ' -f1)"]}
answers: {starts: 2, file: half-price.yaml}
expect: {fails: [delete/deleted, stop/gone, your-turn/stopped]}
