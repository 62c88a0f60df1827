# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The client label is on the Job instead of its pods
  ko: Pod가 아니라 Job에 붙은 클라이언트 레이블
topic: network
level: 3
break:
  - patch:
      kind: CronJob
      namespace: reports
      name: sales
      patch: {spec: {jobTemplate: {metadata: {labels: {warehouse-client: "true"}}, spec: {template: {metadata: {labels: {warehouse-client: null}}}}}}}
repair:
  - patch:
      kind: CronJob
      namespace: reports
      name: sales
      patch: {spec: {jobTemplate: {spec: {template: {metadata: {labels: {warehouse-client: "true"}}}}}}}
wrong:
  no-policy:
    - kubectl: delete networkpolicy clients -n warehouse
  second-policy:
    - create:
        manifest:
          apiVersion: networking.k8s.io/v1
          kind: NetworkPolicy
          metadata: {name: everyone, namespace: warehouse}
          spec: {podSelector: {}, ingress: [{}]}
hints:
  - en: The generator's connection times out, although the warehouse is ready. Which pods may connect to it?
    ko: warehouse는 준비되어 있는데 생성기의 연결이 시간 초과로 끝납니다. 어떤 Pod가 warehouse에 접속할 수 있나요?
  - en: A CronJob has three `metadata` sections. Compare the labels of a Job with those of its pod.
    ko: CronJob에는 `metadata`가 세 군데 있습니다. Job의 레이블과 그 Pod의 레이블을 비교하세요.
explanation:
  en: The label `warehouse-client` was moved to `jobTemplate.metadata`, which labels the Jobs. Pods do not inherit it, and the warehouse's network policy selects pods, so it dropped their connections. Put the label into `jobTemplate.spec.template.metadata`.
  ko: "`warehouse-client` 레이블이 Job에 레이블을 붙이는 `jobTemplate.metadata`로 옮겨졌습니다. Pod는 이 레이블을 물려받지 않고 warehouse의 네트워크 정책은 Pod를 선택하므로 연결이 버려졌습니다. 레이블을 `jobTemplate.spec.template.metadata`에 넣으면 됩니다."
find:
  - kubectl logs -n reports -l app=sales
  - kubectl describe networkpolicies -n warehouse
  - kubectl get jobs,pods -n reports --show-labels
