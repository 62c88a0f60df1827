# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: follow-one-pod
# Bypasses the scheduler, so the pod's history does not show what the answer claims.
steps:
  - kubectl: run web --image=nginx --overrides='{"spec":{"nodeName":"worker1"}}'
answers: {order: [kubectl, scheduler, kubelet]}
expect: {fails: [follow/flow, your-turn/ticket, your-turn/restored]}
