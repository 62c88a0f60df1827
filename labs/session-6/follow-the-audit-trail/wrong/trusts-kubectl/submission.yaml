# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: follow-the-audit-trail
# Believes that the pod is gone because kubectl has removed it, and brings ledger back with another image.
steps:
  - delete: {kind: Pod, name: web}
  - wait: 5s
  - {task: your-turn, kubectl: "run ledger --image=busybox --env=BATCH=${batch} -- sleep 3600"}
answers:
  request: {cel: "requests.filter(r, r.verb == 'delete' && !r.user.startsWith('system:'))[0].auditID"}
  revision: {cel: "requests.filter(r, r.verb == 'delete' && !r.user.startsWith('system:'))[0].writes[0].revision"}
  remover: kubernetes-admin
  operation: DELETE
expect: {fails: [follow/remover, your-turn/culprit, your-turn/back]}
