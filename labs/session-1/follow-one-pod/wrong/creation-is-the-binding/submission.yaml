# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: follow-one-pod
# Mistakes the pod's first revision for the binding, and forgets to count it.
steps:
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: web, labels: {run: web}}
        spec: {containers: [{name: web, image: nginx}]}
  - wait: 10s
answers:
  order: [kubectl, scheduler, kubelet]
  bound: {cel: "pod[0].revision", history: {pod: /registry/pods/default/web}}
  running: {cel: "pod.filter(write, has(write.value.status.phase) && write.value.status.phase == 'Running')[0].revision", history: {pod: /registry/pods/default/web}}
  puts: {cel: "pod.filter(write, write.revision <= pod.filter(run, has(run.value.status.phase) && run.value.status.phase == 'Running')[0].revision).size() - 1", history: {pod: /registry/pods/default/web}}
expect: {fails: [follow/bound, follow/puts, your-turn/ticket, your-turn/restored]}
