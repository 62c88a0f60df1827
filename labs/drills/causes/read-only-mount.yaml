# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The volume is mounted read-only
  ko: 읽기 전용으로 마운트된 볼륨
topic: storage
level: 1
uses: [backend-mount]
break:
  - patch:
      kind: Deployment
      namespace: shop
      name: backend
      patch: {spec: {template: {spec: {containers: [{name: backend, volumeMounts: [{mountPath: /data, readOnly: true}]}]}}}}
repair:
  - patch:
      kind: Deployment
      namespace: shop
      name: backend
      patch: {spec: {template: {spec: {containers: [{name: backend, volumeMounts: [{mountPath: /data, readOnly: false}]}]}}}}
hints:
  - en: The backend exits as soon as it starts. Read its log.
    ko: backend가 시작하자마자 종료됩니다. 로그를 읽어 보세요.
  - en: The backend has to write to `/data`. Look at the options of that mount.
    ko: backend는 `/data`에 쓸 수 있어야 합니다. 그 마운트의 옵션을 보세요.
explanation:
  en: "The mount had `readOnly: true`, which applies whatever the claim's access mode is. The backend could not write its orders, and exited. Make the mount writable."
  ko: "마운트에 `readOnly: true`가 있었고, 이 설정은 클레임의 접근 모드와 상관없이 적용됩니다. backend는 주문 파일에 쓰지 못해 종료되었습니다. 쓰기가 가능하도록 고치면 됩니다."
find:
  - kubectl logs deployment/backend -n shop
  - kubectl describe pods -n shop -l app=backend
