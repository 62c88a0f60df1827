# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: preemption
# Gives all three services a new, higher class.
steps:
  - task: default
    create:
      manifest: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: normal}, value: 1000, globalDefault: true}
  - scale: {kind: Deployment, name: test, replicas: 1}
  - {task: patient, scale: {kind: Deployment, name: test, replicas: 0}}
  - wait: 10s
  - create:
      manifest: {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: patient}, value: 2000, preemptionPolicy: Never}
  - patch: {kind: Deployment, name: test, patch: {spec: {template: {spec: {priorityClassName: patient}}}}}
  - scale: {kind: Deployment, name: test, replicas: 1}
  - task: your-turn
    kubectl: create priorityclass top --value=10000
  - patch:
      kind: Deployment
      namespace: bank
      name: login
      patch: {spec: {template: {spec: {priorityClassName: top}}}}
  - patch:
      kind: Deployment
      namespace: bank
      name: accounts
      patch: {spec: {template: {spec: {priorityClassName: top}}}}
  - patch:
      kind: Deployment
      namespace: bank
      name: transfers
      patch: {spec: {template: {spec: {priorityClassName: top}}}}
  - wait: 15s
answers: {victims: 3, by: search}
