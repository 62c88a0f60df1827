# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Service is no longer headless
  ko: 헤드리스가 아니게 된 Service
topic: network
level: 1
uses: [ledger-service]
break:
  - kubectl: delete service ledger -n finance
  - create:
      manifest:
        apiVersion: v1
        kind: Service
        metadata: {name: ledger, namespace: finance}
        spec: {publishNotReadyAddresses: true, selector: {app: ledger}, ports: [{name: api, port: 7000}]}
repair:
  - kubectl: delete service ledger -n finance
  - create:
      manifest:
        apiVersion: v1
        kind: Service
        metadata: {name: ledger, namespace: finance}
        spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: ledger}, ports: [{name: api, port: 7000}]}
wrong:
  ready-pods-only:
    - kubectl: delete service ledger -n finance
    - kubectl: expose pod ledger-0 -n finance --name=ledger --cluster-ip=None --selector=app=ledger --port=7000
hints:
  - en: Run the trial balance several times. Then look up `ledger.finance` from the accountant's pod. Whose address do you get?
    ko: 시산표를 여러 번 뽑아 보세요. 그리고 accountant Pod에서 `ledger.finance`를 조회해 보세요. 누구의 주소가 나오나요?
  - en: A Service's `clusterIP` cannot be changed. Save the manifest, correct it, and recreate the Service.
    ko: Service의 `clusterIP`는 바꿀 수 없습니다. 매니페스트를 저장해 고친 뒤 Service를 다시 만드세요.
explanation:
  en: "The Service was created again without `clusterIP: None`. DNS then returned one virtual address instead of the three pods, and each request reached a random member. The field is immutable, so delete the Service and create it as a headless one."
  ko: "Service가 `clusterIP: None` 없이 다시 만들어졌습니다. DNS는 Pod 세 개의 주소 대신 가상 주소 하나를 돌려주었고, 요청은 매번 임의의 멤버 하나에만 전달되었습니다. 이 필드는 바꿀 수 없으므로 Service를 지우고 헤드리스로 다시 만들면 됩니다."
find:
  - kubectl exec deployment/accountant -- nslookup ledger.finance.svc.cluster.local
  - kubectl get services -n finance
