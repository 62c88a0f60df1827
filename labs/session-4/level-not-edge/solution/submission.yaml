# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: level-not-edge
steps:
  - stop: controllerManager
  - scale: {kind: Deployment, name: web, replicas: 7}
  - wait: 1s
  - scale: {kind: Deployment, name: web, replicas: 2}
  - scale: {kind: Deployment, name: web, replicas: 5}
  - delete: {kind: Pod, fieldSelector: "spec.nodeName!=worker3"}
  - start: controllerManager
  - task: your-turn
    kubectl: scale deployment ${scaled} -n caches --replicas=${replicas}
  - kubectl: rollout undo deployment ${changed} -n caches --to-revision=1
  - start: controllerManager
answers: {created: 4, resized: 1}
equivalent:
  - mutants: [without-step-3, step-2.scale.replicas, step-4.scale.replicas]
    because:
      en: "This is the point of the lab: no controller sees how long the first two values last."
      ko: "이 실습이 보여 주려는 것입니다. 처음 두 값이 얼마나 유지되었는지는 아무도 보지 못합니다."
