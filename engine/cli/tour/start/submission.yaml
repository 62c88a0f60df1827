# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: tour
# The READMEs show these commands, in the same order.
steps:
  - kubectl: run web --image=nginx
  - wait: 10s
  - kubectl: get pods
  - kubectl: events --for pod/web
  - kubectl: create deployment shop --image=nginx --replicas=2
  - wait: 10s
  - kubectl: delete pods -l app=shop
  - wait: 5s
  - kubectl: get pods
