# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: a-node-dies
# Creates queue again, and leaves the default toleration in its template.
steps:
  - {task: your-turn, kubectl: "-n orders delete deployments,statefulsets --all"}
  - kubectl: -n orders create deployment queue --image=nginx:1.27
expect: {fails: [power-off/not-ready, eviction/terminating, come-back/gone, your-turn/kept]}
