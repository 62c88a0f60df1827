# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The scratch volume's limit has the wrong unit
  ko: 단위가 잘못된 임시 볼륨의 크기 제한
topic: storage
level: 2
break:
  - patch:
      kind: CronJob
      namespace: reports
      name: sales
      patch: {spec: {jobTemplate: {spec: {template: {spec: {volumes: [{name: scratch, emptyDir: {sizeLimit: 50m}}]}}}}}}
repair:
  - patch:
      kind: CronJob
      namespace: reports
      name: sales
      patch: {spec: {jobTemplate: {spec: {template: {spec: {volumes: [{name: scratch, emptyDir: {sizeLimit: 50Mi}}]}}}}}}
wrong:
  no-limit:
    - patch:
        kind: CronJob
        namespace: reports
        name: sales
        patch: {spec: {jobTemplate: {spec: {template: {spec: {volumes: [{name: scratch, emptyDir: {sizeLimit: null}}]}}}}}}
hints:
  - en: The pods end in the middle of their work, and their logs show no error. Their status and events say who stopped them.
    ko: Pod가 작업 도중에 끝나는데 로그에는 오류가 없습니다. 누가 멈췄는지는 Pod의 상태와 이벤트에 나옵니다.
  - en: The generator writes only a few kilobytes. What does the suffix `m` mean in a quantity?
    ko: 생성기가 쓰는 양은 몇 킬로바이트뿐입니다. 수량에서 접미사 `m`은 무슨 뜻인가요?
explanation:
  en: The `emptyDir` had the size limit `50m`, which is 0.05 bytes and not 50 megabytes. Writes do not fail at this limit. Instead, the kubelet measures the volume periodically and evicts the pod. Set the limit to `50Mi`.
  ko: "`emptyDir`의 크기 제한이 `50m`이었습니다. 50메가바이트가 아니라 0.05바이트입니다. 제한을 넘어도 쓰기는 실패하지 않고, kubelet이 주기적으로 사용량을 재다가 Pod를 축출합니다. 제한을 `50Mi`로 고치면 됩니다."
find:
  - kubectl get events -n reports --field-selector reason=Evicted
