# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: preemption
# Gives patient another value, and raises the class of statistics after its pod has been replaced.
steps:
  - {task: default, kubectl: create priorityclass normal --value=1000 --global-default}
  - scale: {kind: Deployment, name: test, replicas: 1}
  - {task: patient, scale: {kind: Deployment, name: test, replicas: 0}}
  - wait: 10s
  - kubectl: create priorityclass patient --value=1001 --preemption-policy=Never
  - patch: {kind: Deployment, name: test, patch: {spec: {replicas: 1, template: {spec: {priorityClassName: patient}}}}}
  - task: your-turn
    patch: {kind: Deployment, namespace: bank, name: transfers, patch: {spec: {template: {spec: {priorityClassName: bank-service}}}}}
  - patch: {kind: Deployment, namespace: bank, name: statistics, patch: {spec: {template: {spec: {priorityClassName: bank-batch}}}}}
  - kubectl: -n bank delete pods -l app=statistics
  - wait: 10s
  - kubectl: delete priorityclass bank-batch
  - kubectl: create priorityclass bank-batch --value=8000 --preemption-policy=Never
answers: {victims: 3, by: search}
expect: {fails: [patient/waits, your-turn/yields]}
