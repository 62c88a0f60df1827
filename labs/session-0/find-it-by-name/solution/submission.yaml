# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: find-it-by-name
steps:
  - {task: expose, kubectl: expose deployment menu --port=80 --target-port=8080}
  - {task: follow, kubectl: scale deployment menu --replicas=3}
  - {task: your-turn, kubectl: "expose deployment orders -n counter --port=80 --target-port=${port}"}
answers: {soup: "${soup}"}
equivalent:
  - mutants: [step-2.kubectl, deployment/menu.replicas]
    because: {en: Four pods show just as well that the Service follows., ko: Pod가 네 개여도 Service가 따라온다는 것을 똑같이 볼 수 있습니다.}
  - mutants: [decoy.follow]
    because: {en: The task only asks to scale. The next one needs the real pods., ko: 이 과제는 스케일만 요구합니다. 실제 Pod는 다음 과제에 필요합니다.}
