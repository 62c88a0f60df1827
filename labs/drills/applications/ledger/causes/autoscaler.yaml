# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: An autoscaler has removed a member
  ko: 멤버를 줄인 오토스케일러
topic: workloads
level: 1
uses: [ledger-2]
break:
  - create:
      manifest:
        apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: {name: cost-saver, namespace: finance}
        spec: {scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: ledger}, minReplicas: 1, maxReplicas: 2}
repair:
  - kubectl: delete hpa cost-saver -n finance
  - kubectl: scale statefulset ledger -n finance --replicas=3
right:
  fixed-size:
    - patch: {kind: HorizontalPodAutoscaler, namespace: finance, name: cost-saver, patch: {spec: {minReplicas: 3, maxReplicas: 3}}}
wrong:
  scale-only:
    - kubectl: scale statefulset ledger -n finance --replicas=3
hints:
  - en: How many replicas does the StatefulSet ask for? Scale it, and look again after 30 seconds.
    ko: StatefulSet의 레플리카 수는 몇 개인가요? 수를 바꾼 뒤 30초 후에 다시 보세요.
  - en: A controller sets the number of replicas. The events of the namespace name it.
    ko: 레플리카 수를 정하는 컨트롤러가 따로 있습니다. 네임스페이스의 이벤트에 그 이름이 나옵니다.
explanation:
  en: The HorizontalPodAutoscaler `cost-saver` allowed at most two replicas, and it enforces its bounds even without metrics. The StatefulSet removed its last pod, but kept the claim. Members that hold different data cannot be scaled by load. Delete the autoscaler, and scale to three.
  ko: HorizontalPodAutoscaler `cost-saver`가 레플리카를 2개까지만 허용했습니다. 오토스케일러는 메트릭이 없어도 이 범위를 지킵니다. StatefulSet은 마지막 Pod를 없앴지만 클레임은 남겨 두었습니다. 서로 다른 데이터를 가진 멤버는 부하에 따라 줄일 수 없습니다. 오토스케일러를 지우고 3개로 늘리면 됩니다.
find:
  - kubectl get statefulsets,hpa -n finance
  - kubectl describe hpa -n finance
