# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
# Isolates the pod, but also scales the ReplicaSet to zero. No pod serves the customers.
steps:
  - {task: isolate, kubectl: label pod web-2 app=sick --overwrite}
  - kubectl: scale replicaset web --replicas=0
  - {task: return, kubectl: label pod web-2 app=web --overwrite}
expect: {fails: [isolate/replaced, return/returned, cure/cured, your-turn/released]}
