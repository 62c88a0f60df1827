# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A member needs its name before it is ready
  ko: 준비되기 전에 자기 이름이 필요한 멤버
topic: network
level: 3
uses: [ledger-service]
break:
  - patch: {kind: Service, namespace: finance, name: ledger, patch: {spec: {publishNotReadyAddresses: false}}}
  - kubectl: delete pod ledger-0 -n finance --ignore-not-found --wait=false
  - wait: 1s
repair:
  - patch: {kind: Service, namespace: finance, name: ledger, patch: {spec: {publishNotReadyAddresses: true}}}
wrong:
  no-probe:
    - patch: {kind: StatefulSet, namespace: finance, name: ledger, patch: {spec: {template: {spec: {containers: [{name: ledger, readinessProbe: null}]}}}}}
    - kubectl: delete pods --all -n finance --wait=false
hints:
  - en: One member runs, but never becomes ready. Read in its log what it waits for, and look up that name and another member's.
    ko: 한 멤버가 실행 중인데도 준비되지 않습니다. 로그에서 무엇을 기다리는지 읽고, 그 이름과 다른 멤버의 이름을 조회해 보세요.
  - en: Which pods of a headless Service get a DNS record? Read `kubectl explain service.spec` for a field that changes this.
    ko: 헤드리스 Service에서는 어떤 Pod에 DNS 레코드가 생기나요? 이 동작을 바꾸는 필드를 `kubectl explain service.spec`에서 찾아보세요.
explanation:
  en: "The Service lost `publishNotReadyAddresses: true`, so only ready pods had DNS records. A member becomes ready only after its name resolves, so the next one that restarted waited forever. Set the field again."
  ko: "Service에서 `publishNotReadyAddresses: true`가 빠져 준비된 Pod에만 DNS 레코드가 생겼습니다. 멤버는 자기 이름이 조회되어야 준비되므로, 그 뒤에 다시 시작한 멤버는 끝없이 기다렸습니다. 이 필드를 다시 설정하면 됩니다."
find:
  - kubectl logs ledger-0 -n finance --tail=3
  - kubectl get service,endpointslices -n finance -o yaml
