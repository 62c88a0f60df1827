# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
# Believes that deleting a pod is the only way to take it out of service. The evidence is gone.
steps:
  - {task: isolate, delete: {kind: Pod, name: web-2}}
answers: {}
expect: {fails: [isolate/alive, return/relabeled, your-turn/released]}
