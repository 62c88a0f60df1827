# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The backend is scaled to zero
  ko: 레플리카가 0인 backend
topic: workloads
level: 1
uses: [backend-replicas]
break:
  - kubectl: scale deployment backend -n shop --replicas=0
repair:
  - kubectl: scale deployment backend -n shop --replicas=1
hints:
  - en: Count the shop's pods. Which one is missing?
    ko: 쇼핑몰의 Pod를 세어 보세요. 무엇이 빠졌나요?
  - en: How many replicas does the Deployment `backend` ask for?
    ko: Deployment `backend`에 지정된 레플리카는 몇 개인가요?
explanation:
  en: The backend was scaled to zero for maintenance and never scaled back. No component reports an error, because zero pods is the desired state. Scale it to one replica.
  ko: 점검하려고 backend를 0개로 줄인 뒤 되돌리지 않았습니다. Pod 0개가 원하는 상태이므로 어느 컴포넌트도 오류를 내지 않습니다. 레플리카를 1개로 늘리면 됩니다.
find:
  - kubectl get deployments -n shop
