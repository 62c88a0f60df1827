# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: keep-it-running
# Also forgets the number of replicas, twice.
steps:
  - {task: create, kubectl: "create deployment web --image=nginx:1.27"}
  - {task: your-turn, kubectl: delete deployments --all}
  - kubectl: create deployment summer --image=cafe/menu:2.0
expect: {fails: [create/three, delete/deleted, change/four, change/updated, your-turn/may-change]}
