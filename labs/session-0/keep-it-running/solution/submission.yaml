# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: keep-it-running
steps:
  - {task: create, kubectl: "create deployment web --image=nginx:1.27 --replicas=3"}
  - {task: delete, kubectl: delete pods -l app=web}
  - wait: 5s
  - {task: change, kubectl: scale deployment web --replicas=4}
  - kubectl: set image deployment web nginx=nginx:1.28
  - {task: your-turn, kubectl: "delete deployment ${winter}"}
  - kubectl: create deployment summer --image=cafe/menu:2.0 --replicas=2
equivalent:
  - mutants: [without-step-3]
    because: {en: The wait only lets the picture show the new pods running., ko: 새 Pod가 실행되는 모습을 그림에 담으려고 기다릴 뿐입니다.}
