# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: preemption
# Corrects the class of transfers. The running pod keeps the policy Never, which no longer matters.
steps:
  - {task: default, kubectl: create priorityclass normal --value=1000 --global-default}
  - scale: {kind: Deployment, name: test, replicas: 1}
  - {task: patient, scale: {kind: Deployment, name: test, replicas: 0}}
  - wait: 10s
  - kubectl: create priorityclass patient --value=2000 --preemption-policy=Never
  - patch: {kind: Deployment, name: test, patch: {spec: {replicas: 1, template: {spec: {priorityClassName: patient}}}}}
  - {task: your-turn, kubectl: delete priorityclass bank-urgent}
  - kubectl: create priorityclass bank-urgent --value=9000
  - patch: {kind: Deployment, namespace: bank, name: statistics, patch: {spec: {template: {spec: {priorityClassName: bank-batch}}}}}
  - kubectl: -n bank delete pods -l app=statistics
answers: {victims: 3, by: search}
