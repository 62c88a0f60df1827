# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: find-it-by-name
steps:
  - {task: expose, kubectl: expose deployment menu --port=80 --target-port=8080}
  - {task: follow, kubectl: scale deployment menu --replicas=3}
  - {task: your-turn, kubectl: "expose deployment orders -n counter --port=80 --target-port=${port}"}
answers: {soup: "${soup}"}
equivalent:
  - mutants: [decoy.follow]
    because: {en: The task only asks to scale. The next one needs the real pods., ko: 이 과제는 스케일만 요구합니다. 실제 Pod는 다음 과제에 필요합니다.}
