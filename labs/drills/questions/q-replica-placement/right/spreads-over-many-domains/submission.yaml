# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-replica-placement
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ${app}}
      spec:
        replicas: 2
        selector: {matchLabels: {role: cache}}
        template:
          metadata: {labels: {role: cache}}
          spec:
            containers: [{name: main, image: "redis:7"}]
            affinity:
              nodeAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  nodeSelectorTerms:
                    - matchExpressions: [{key: ${label}, operator: In, values: [${first}]}]
                    - matchExpressions: [{key: ${label}, operator: In, values: [${second}]}]
            topologySpreadConstraints:
              - {maxSkew: 1, minDomains: 100, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {role: cache}}}
