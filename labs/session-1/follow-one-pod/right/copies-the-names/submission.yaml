# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: follow-one-pod
# Uses server-side apply, the scheduler's full name, and the image as the pod's status spells it.
steps:
  - request:
      method: PATCH
      path: /api/v1/namespaces/default/pods/web?fieldManager=me
      type: apply
      body: {apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: main, image: nginx}]}}
  - wait: 10s
  - {task: your-turn, kubectl: "set image pod/cart cart=docker.io/shop/cart:1.${good}"}
answers:
  order: [kubectl, kube-scheduler, kubelet]
  bound: {cel: "pod.filter(write, has(write.value.spec.nodeName))[0].revision", history: {pod: /registry/pods/default/web}}
  running: {cel: "pod.filter(write, has(write.value.status.phase) && write.value.status.phase == 'Running')[0].revision", history: {pod: /registry/pods/default/web}}
  puts: {cel: "pod.filter(write, write.revision <= pod.filter(run, has(run.value.status.phase) && run.value.status.phase == 'Running')[0].revision).size()", history: {pod: /registry/pods/default/web}}
  ticket: T-${badTicket}
