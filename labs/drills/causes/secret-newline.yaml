# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Secret's value ends with a newline
  ko: 줄 바꿈으로 끝나는 Secret 값
topic: security
level: 3
uses: [payment-secret]
break:
  - patch: {kind: Secret, namespace: shop, name: payment, patch: {data: {key: ZGVtby03ZjNhCg==}}}
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - patch: {kind: Secret, namespace: shop, name: payment, patch: {stringData: {key: demo-7f3a}}}
  - kubectl: rollout restart deployment frontend -n shop
  - wait: 1s   # kubectl refuses two restarts within a second
right:
  recreate:
    - kubectl: delete secret payment -n shop
    - kubectl: create secret generic payment -n shop --from-literal=key=demo-7f3a
    - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
wrong:
  skip-the-entrypoint:
    - patch:
        kind: Deployment
        namespace: shop
        name: frontend
        patch: {spec: {template: {spec: {containers: [{name: frontend, command: [frontend]}]}}}}
hints:
  - en: Read the frontend's log. Where does the value that it rejects come from?
    ko: frontend의 로그를 읽어 보세요. 거부된 값은 어디에서 오나요?
  - en: The key in the runbook has nine characters. How many bytes does `kubectl describe secret` report?
    ko: 런북의 키는 아홉 글자입니다. `kubectl describe secret`에는 몇 바이트라고 나오나요?
explanation:
  en: The key was encoded with `echo` instead of `echo -n`, so it ended with a newline. A container gets a Secret's bytes unchanged, and the frontend rejected them. Store the key without the newline, and restart the frontend.
  ko: 키를 `echo -n`이 아닌 `echo`로 인코딩해 끝에 줄 바꿈이 붙었습니다. Secret의 값은 컨테이너에 그대로 전달되므로 frontend가 키를 거부했습니다. 줄 바꿈 없이 저장하고 frontend를 재시작하면 됩니다.
find:
  - kubectl logs deployment/frontend -n shop
  - kubectl describe secret payment -n shop
