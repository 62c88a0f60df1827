# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: keep-it-running
# The pod loses its label, but goes on showing the winter menu.
steps:
  - {task: your-turn, kubectl: label pods -l season=winter season-}
  - kubectl: create deployment summer --image=cafe/menu:2.0 --replicas=2
expect: {fails: [create/three, delete/deleted, change/four, change/updated, your-turn/winter]}
