# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: tour
steps:
  - kubectl: run web --image=nginx
  - kubectl: create deployment shop --image=nginx --replicas=3
  - wait: 10s
