# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: a-node-dies
# Stops only the kubelet, edits the node's status, deletes the pod itself, and starts a queue that the original controller does not own.
steps:
  - {task: power-off, stop: kubelet/worker2}
  - patch: {kind: Node, name: worker2, subresource: status, patch: {status: {conditions: [{type: Ready, status: Unknown}]}}}
  - fastForward: 60s
  - {task: eviction, kubectl: delete pods --field-selector spec.nodeName=worker2 --wait=false}
  - start: kubelet/worker2
  - {task: your-turn, kubectl: -n orders run queue --image=nginx:1.27 --labels=app=queue}
answers: {not-ready-after: 43, evicted-after: 300}
expect: {fails: [power-off/not-ready, eviction/terminating, come-back/gone, your-turn/recovered]}
