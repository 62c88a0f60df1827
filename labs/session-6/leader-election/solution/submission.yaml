# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: leader-election
steps:
  - fault: {id: frozen, pause: controllerManager/leader}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, labels: {app: web}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - fastForward: 20s
  - heal: frozen
  - scale: {kind: Deployment, name: web, replicas: 4}
  - fastForward: 15s
  - task: your-turn
    only: {cause: duration}
    kubectl: >-
      patch lease ${lease} -n kube-system -p '{"spec": {"leaseDurationSeconds": 15}}'
  - {task: your-turn, only: {cause: renewer}, kubectl: delete pod migration -n kube-system}
  - {task: your-turn, only: {cause: freeze}, kubectl: delete validatingadmissionpolicybinding migration}
  - fastForward: 30s
answers:
  seconds:
    cel: "(timestamp(sets[0].metadata.creationTimestamp) - timestamp(web.metadata.creationTimestamp)).getSeconds()"
    objects: {web: {kind: Deployment, name: web}, sets: {kind: ReplicaSet, labelSelector: app=web}}
  refused: 409
equivalent:
  - mutants: [step-2.create.manifest.spec.replicas, step-5.scale.replicas]
    because:
      en: Two leaders create too many pods regardless of the replica count.
      ko: 몇 개로 바꾸든 두 리더는 Pod를 너무 많이 만듭니다.
