# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: find-it-by-name
steps:
  - {task: expose, kubectl: expose deployment menu --port=80 --target-port=8080}
  - {task: follow, kubectl: scale deployment menu --replicas=3}
  - {task: your-turn, kubectl: "create service clusterip orders --tcp=80:${port}"}
answers: {soup: "${soup}"}
expect: {fails: [your-turn/service]}
