# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: filter-score-bind
steps:
  - {task: predict, scale: {kind: Deployment, name: web, replicas: 1}}
  - {task: repair, scale: {kind: Deployment, name: web, replicas: 0}}
  - patch:
      kind: Deployment
      name: video
      patch: {spec: {template: {spec: {containers: [{name: video, resources: {requests: {cpu: 3900m}}}]}}}}
  - wait: 5s
  - scale: {kind: Deployment, name: web, replicas: 1}
  - task: your-turn
    only: {short: [cores, both]}
    kubectl: -n shop set resources deployment sessions --requests=cpu=300m
  - task: your-turn
    only: {short: [bytes, both]}
    kubectl: -n shop set resources deployment reviews --requests=memory=600Mi
answers: {filtered: worker3, worker1: 50, worker2: 25}
equivalent:
  - mutants: [deployment/web.requests.cpu, deployment/web.requests.memory]
    because:
      en: The text gives these requests for the calculation. Removing them earns nothing.
      ko: 본문의 요청량은 계산에 쓰는 값입니다. 지운다고 얻는 것은 없습니다.
  - mutants: [step-1.scale.replicas, deployment/web.replicas]
    because:
      en: The scheduler places a second replica by the same rules.
      ko: 두 번째 레플리카도 같은 규칙으로 배정됩니다.
