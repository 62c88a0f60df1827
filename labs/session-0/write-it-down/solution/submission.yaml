# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-it-down
steps:
  - {task: write, kubectl: create configmap settings --from-literal=SPECIAL=lemonade}
  - kubectl: set env deployment menu --from=configmap/settings
  - wait: 5s
  - {task: change, patch: {kind: ConfigMap, name: settings, patch: {data: {SPECIAL: cocoa}}}}
  - kubectl: rollout restart deployment menu
  - {task: your-turn, patch: {kind: ConfigMap, name: "${hours}", patch: {data: {CLOSES: 9pm}}}}
  - kubectl: rollout restart deployment sign
answers: {image: "cafe/menu:2.3"}
equivalent:
  - mutants: [without-step-3]
    because: {en: The wait only keeps the first rollout out of the picture., ko: 첫 번째 롤아웃이 그림에 섞이지 않게 기다릴 뿐입니다.}
