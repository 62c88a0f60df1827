# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: keep-it-running
# Updates before scaling, keeps the winter Deployment without pods, and scales summer afterwards.
steps:
  - {task: create, kubectl: "create deployment web --image=docker.io/library/nginx:1.27 --replicas=3"}
  - {task: delete, kubectl: delete pods --all}
  - {task: change, kubectl: "set image deployment/web *=nginx:1.28"}
  - kubectl: scale deployment/web --replicas=4
  - {task: your-turn, kubectl: "scale deployment ${winter} --replicas=0"}
  - kubectl: create deployment summer --image=cafe/menu:2.0
  - kubectl: scale deployment summer --replicas=2
