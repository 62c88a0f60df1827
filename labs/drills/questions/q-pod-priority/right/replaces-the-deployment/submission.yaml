# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-pod-priority
steps:
  - kubectl: |
      apply -f -
      apiVersion: scheduling.k8s.io/v1
      kind: PriorityClass
      metadata: {name: ${class}}
      value: ${value}
      globalDefault: false
      preemptionPolicy: Never
  - kubectl: |
      replace --force -f -
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ${app}, namespace: ${ns}, labels: {app: ${app}}}
      spec:
        replicas: 2
        selector: {matchLabels: {app: ${app}}}
        template:
          metadata: {labels: {app: ${app}}}
          spec: {priorityClassName: ${class}, containers: [{name: nginx, image: "nginx:1.27"}]}
