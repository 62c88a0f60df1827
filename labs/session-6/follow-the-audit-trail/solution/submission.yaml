# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: follow-the-audit-trail
steps:
  - delete: {kind: Pod, name: web}
  - {task: your-turn, kubectl: "run ledger --image nginx:1.27 --env=BATCH=${batch}"}
answers:
  culprit: job-${culprit}
  request: {cel: "requests.filter(r, r.verb == 'delete' && !r.user.startsWith('system:'))[0].auditID"}
  revision: {cel: "requests.filter(r, r.verb == 'delete' && !r.user.startsWith('system:'))[0].writes[0].revision"}
  remover: system:node:worker1
  operation: DELETE
