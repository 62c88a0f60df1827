# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: find-it-by-name
# Uses kubectl create, whose selector is app=NAME, and answers with the whole reply.
steps:
  - {task: expose, kubectl: "create service clusterip menu --tcp=80:8080"}
  - {task: follow, kubectl: scale deployment menu --replicas=3}
  - {task: your-turn, kubectl: "create service nodeport orders -n counter --tcp=80:${port}"}
answers: {soup: "The soup of the day is ${soup}"}
