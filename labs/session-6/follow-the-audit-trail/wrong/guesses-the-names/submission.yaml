# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: follow-the-audit-trail
# Guesses the operation and the job, and reports the deletion of another pod.
steps:
  - kubectl: run other --image=nginx
  - wait: 5s
  - delete: {kind: Pod, name: other}
  - delete: {kind: Pod, name: web}
  - answer: {id: operation, value: ADD}
  - answer: {id: operation, value: REMOVE}
  - {task: your-turn, answer: {id: culprit, value: "job-${jobA}"}}
  - answer: {id: culprit, value: "job-${jobB}"}
answers:
  request: {cel: "requests[0].auditID"}
  revision: {cel: "requests[0].writes[0].revision"}
  remover: system:node:worker1
expect: {fails: [follow/request, follow/revision, follow/operation, your-turn/culprit, your-turn/back]}
