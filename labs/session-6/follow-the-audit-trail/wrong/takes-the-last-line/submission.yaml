# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: follow-the-audit-trail
# Reads only the last line of the log, which is the kubelet's request.
steps:
  - delete: {kind: Pod, name: web}
  - wait: 5s
answers:
  request: {cel: "requests.filter(r, r.user == 'system:node:worker1')[0].auditID"}
  revision: 1
  remover: system:node:worker1
  operation: REMOVE
expect: {fails: [follow/request, follow/revision, follow/operation, your-turn/culprit, your-turn/back]}
