# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The backend's Service was deleted
  ko: 삭제된 backend Service
topic: network
level: 1
uses: [backend-service]
break:
  - kubectl: delete service backend -n shop
repair:
  - kubectl: expose deployment backend -n shop --port=80 --target-port=9090
hints:
  - en: The frontend cannot resolve the name `backend`. Which object gives pods a name in DNS?
    ko: frontend가 `backend`라는 이름을 찾지 못합니다. Pod에 DNS 이름을 붙여 주는 오브젝트는 무엇인가요?
  - en: Compare the Services with the runbook. `kubectl expose` creates one.
    ko: Service 목록을 런북과 비교하세요. Service는 `kubectl expose`로 만들 수 있습니다.
explanation:
  en: The Service `backend` was deleted, and its DNS name with it. A Deployment does not own a Service, so nothing recreated it. Create it again, with port 80 and target port 9090.
  ko: Service `backend`가 삭제되면서 DNS 이름도 사라졌습니다. Service는 Deployment의 소유가 아니므로 저절로 다시 생기지 않습니다. 80 포트를 9090 포트로 전달하도록 다시 만들면 됩니다.
find:
  - kubectl exec deployment/customer -- curl -sS -m 5 http://frontend.shop
  - kubectl get services -n shop
