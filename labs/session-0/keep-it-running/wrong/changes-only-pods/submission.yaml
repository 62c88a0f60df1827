# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: keep-it-running
# Updates, deletes and creates pods instead of Deployments.
steps:
  - {task: create, kubectl: "create deployment web --image=nginx:1.27 --replicas=3"}
  - {task: delete, kubectl: delete pods -l app=web}
  - {task: change, kubectl: "run fourth --image=nginx:1.28 --labels=app=web"}
  - kubectl: set image pods -l app=web *=nginx:1.28
  - {task: your-turn, kubectl: delete pods -l season=winter}
  - kubectl: run summer --image=cafe/menu:2.0
expect: {fails: [change/four, change/updated, your-turn/winter, your-turn/summer]}
