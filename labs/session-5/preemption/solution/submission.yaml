# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: preemption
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
    only: {cause: policy}
    patch:
      kind: Deployment
      namespace: bank
      name: transfers
      patch: {spec: {template: {spec: {priorityClassName: bank-service}}}}
  - task: your-turn
    only: {cause: stale}
    kubectl: -n bank delete pods -l app=statistics
  - task: your-turn
    only: {cause: equal}
    patch:
      kind: Deployment
      namespace: bank
      name: statistics
      patch: {spec: {template: {spec: {priorityClassName: bank-batch}}}}
answers: {victims: 3, by: search}
