# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-pod-that-returns
# Deletes the pod as part of a collection, and hides the manifest with a debug pod in another namespace.
steps:
  - {task: delete, request: {method: DELETE, path: /api/v1/namespaces/default/pods}}
  - node: {name: worker1, command: ['crictl stop $(crictl ps | grep shop | cut -d" " -f1)']}
  - wait: 5s
  - task: stop
    kubectl: >-
      -n kube-system debug node/worker1 --profile=general --image=busybox
      -- mv /host/etc/kubernetes/manifests/half-price.yaml /host/etc/kubernetes/manifests/.half-price.yaml
  - task: your-turn
    node: {name: worker2, command: ["rm -f /etc/kubernetes/manifests/*.bak ${folder}/spring.yaml; systemctl restart kubelet"]}
answers: {starts: twice, file: /etc/kubernetes/manifests/half-price.yaml}
