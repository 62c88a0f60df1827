# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: find-it-by-name
steps:
  - {task: expose, kubectl: expose deployment menu --port=8080 --target-port=80}
  - {task: follow, kubectl: scale deployment menu --replicas=3}
  - {task: your-turn, kubectl: "expose deployment orders -n counter --port=${port} --target-port=80"}
answers: {soup: "${soup}"}
expect: {fails: [expose/reached, your-turn/reached]}
