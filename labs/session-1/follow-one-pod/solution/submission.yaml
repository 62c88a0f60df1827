# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: follow-one-pod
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
  bound: {cel: "pod.filter(write, has(write.value.spec.nodeName))[0].revision", history: {pod: /registry/pods/default/web}}
  running: {cel: "pod.filter(write, has(write.value.status.phase) && write.value.status.phase == 'Running')[0].revision", history: {pod: /registry/pods/default/web}}
  puts: {cel: "pod.filter(write, write.revision <= pod.filter(run, has(run.value.status.phase) && run.value.status.phase == 'Running')[0].revision).size()", history: {pod: /registry/pods/default/web}}
equivalent:
  - mutants: [step-1.create.manifest.spec.containers.0.image]
    because:
      en: Any image that starts successfully causes the same writes in the same order.
      ko: 실행되는 이미지라면 무엇이든 같은 쓰기를 같은 순서로 남깁니다.
  - mutants: [decoy.follow]
    because:
      en: Every pod that starts takes the same path.
      ko: 시작되기만 하면 어떤 Pod든 같은 길을 거칩니다.
