# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: follow-one-pod
# Blames the latest change, and takes any image that starts.
steps:
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: web, labels: {run: web}}
        spec: {containers: [{name: web, image: nginx}]}
  - wait: 10s
  - {task: your-turn, kubectl: set image pod/cart cart=nginx}
answers:
  order: [kubectl, scheduler, kubelet]
  bound: {cel: "pod.filter(write, has(write.value.spec.nodeName))[0].revision", history: {pod: /registry/pods/default/web}}
  running: {cel: "pod.filter(write, has(write.value.status.phase) && write.value.status.phase == 'Running')[0].revision", history: {pod: /registry/pods/default/web}}
  puts: {cel: "pod.filter(write, write.revision <= pod.filter(run, has(run.value.status.phase) && run.value.status.phase == 'Running')[0].revision).size()", history: {pod: /registry/pods/default/web}}
  ticket: T-9120
expect: {fails: [your-turn/ticket, your-turn/restored]}
