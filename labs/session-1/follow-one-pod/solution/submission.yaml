# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: follow-one-pod
steps:
  # For the pictures, which show that kubectl gets its response without the scheduler.
  - fault: {id: busy, pause: scheduler/0, for: 2s}
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: web, labels: {run: web}}
        spec: {containers: [{name: web, image: nginx}]}
  - wait: 10s
  - {task: your-turn, kubectl: "set image pod/cart cart=shop/cart:1.${good}"}
answers:
  order: [kubectl, scheduler, kubelet]
  bound: {cel: "pod.filter(write, has(write.value.spec.nodeName))[0].revision", history: {pod: /registry/pods/default/web}}
  running: {cel: "pod.filter(write, has(write.value.status.phase) && write.value.status.phase == 'Running')[0].revision", history: {pod: /registry/pods/default/web}}
  puts: {cel: "pod.filter(write, write.revision <= pod.filter(run, has(run.value.status.phase) && run.value.status.phase == 'Running')[0].revision).size()", history: {pod: /registry/pods/default/web}}
  ticket: T-${badTicket}
equivalent:
  - mutants: [without-step-1]
    because:
      en: The pause only makes the pictures clearer.
      ko: 일시 정지는 그림을 알아보기 쉽게 할 뿐입니다.
  - mutants: [decoy.follow]
    because:
      en: Every pod that starts takes the same path.
      ko: 시작되기만 하면 어떤 Pod든 같은 길을 거칩니다.
