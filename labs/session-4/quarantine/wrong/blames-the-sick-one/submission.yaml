# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
# Believes that the ReplicaSet deletes the pod that was added last, or the faulty one, and that nothing is left to do.
steps:
  - {task: isolate, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: sick}}}}}
  - {task: return, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: web}}}}}
  - wait: 5s
answers: {deleted: web-2}
expect: {fails: [return/deleted, cure/cured, your-turn/released]}
