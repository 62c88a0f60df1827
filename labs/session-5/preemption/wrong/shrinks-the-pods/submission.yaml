# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: preemption
# Starts another pod instead of the test, and makes room by lowering requests.
steps:
  - {task: default, kubectl: create priorityclass normal --value=1000 --global-default}
  - scale: {kind: Deployment, name: mail, replicas: 2}
  - {task: patient, kubectl: set resources deployment payments search mail --requests=cpu=100m}
  - {task: your-turn, kubectl: -n bank set resources deployment statistics --requests=memory=1Gi}
answers: {victims: 3, by: search}
expect: {fails: [default/stopped, patient/back, your-turn/same-size]}
