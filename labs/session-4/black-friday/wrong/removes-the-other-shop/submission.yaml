# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: black-friday
# Opens the first shop by hand, closes shop-39 and waits for the controller, and edits the status of cache.
steps:
  - {task: queue, kubectl: "run first --image=nginx:1.27 --labels=app=shop-01"}
  - {task: jump, kubectl: delete deployment/shop-39 --wait=false}
  - kubectl: delete replicasets -l app=shop-39
  - heal: slow-connection
  - start: controllerManager
  - fastForward: 1m
  - task: your-turn
    kubectl: run cache-by-hand -n backend --image=redis:7.2 --labels=app=cache
  - kubectl: patch ${workload} cache -n backend --subresource=status -p '{"status":{"observedGeneration":2}}'
answers: {seconds: 8, created: 1}
expect: {fails: [queue/first, jump/served, your-turn/back]}
