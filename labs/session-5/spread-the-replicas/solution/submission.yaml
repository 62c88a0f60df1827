# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: spread-the-replicas
steps:
  - task: apart
    patch:
      kind: Deployment
      name: cache
      patch:
        spec:
          template:
            spec:
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: In, values: [ssd]}]}]
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: cache}}}
  - task: zones
    patch:
      kind: Deployment
      name: shop
      patch:
        spec:
          template:
            spec:
              topologySpreadConstraints:
                - topologyKey: topology.kubernetes.io/zone
                  maxSkew: 1
                  whenUnsatisfiable: DoNotSchedule
                  labelSelector: {matchLabels: {app: shop}}
                  matchLabelKeys: [pod-template-hash]
  - task: your-turn
    only: {cause: surge}
    patch:
      kind: Deployment
      namespace: pay
      name: checkout
      patch: {spec: {strategy: {rollingUpdate: {maxUnavailable: 34%}}}}
  - task: your-turn
    only: {cause: empty-zone}
    patch:
      kind: Deployment
      namespace: pay
      name: checkout
      patch:
        spec:
          template:
            spec:
              topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, nodeTaintsPolicy: Honor}]
  - task: your-turn
    only: {cause: wide-selector}
    patch:
      kind: Deployment
      namespace: pay
      name: checkout
      patch:
        spec:
          template:
            spec:
              affinity:
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: checkout}}}
equivalent:
  - mutants: [your-turn/untouched]
    because:
      en: A pod on worker4 already fails the check released, which this one waits for.
      ko: worker4에 Pod가 있으면 선행 검사인 released가 먼저 실패합니다.
