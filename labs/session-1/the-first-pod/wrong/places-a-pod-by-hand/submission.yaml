# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-first-pod
# Starts a storefront pod without the missing program.
steps:
  - {task: first, fault: {id: crash, kill: apiServer/0}}
  - task: your-turn
    kubectl: run storefront --image=nginx --labels=app=storefront --overrides='{"spec":{"nodeName":"worker1"}}'
answers: {everywhere: kube-proxy, missing: kubelet, range: 10.244.2.0/24, files: 4}
expect: {fails: [your-turn/complete]}
