# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: An exact path does not match the pages below it
  ko: 하위 페이지와 일치하지 않는 Exact 경로
topic: network
level: 1
uses: [ingress-paths]
break:
  - kubectl: >-
      patch ingress portal -n portal --type=json
      -p '[{"op": "replace", "path": "/spec/rules/0/http/paths/1/pathType", "value": "Exact"}]'
repair:
  - kubectl: >-
      patch ingress portal -n portal --type=json
      -p '[{"op": "replace", "path": "/spec/rules/0/http/paths/1/pathType", "value": "Prefix"}]'
wrong:
  one-page:
    - kubectl: >-
        patch ingress portal -n portal --type=json
        -p '[{"op": "replace", "path": "/spec/rules/0/http/paths/1/path", "value": "/courses/101"}]'
hints:
  - en: One page has the status 200, but comes from the wrong service. Compare `visit /courses` with `visit /courses/101`.
    ko: 상태 코드는 200인데 엉뚱한 서비스가 응답하는 페이지가 있습니다. `visit /courses`와 `visit /courses/101`을 비교하세요.
  - en: "`kubectl describe` does not show how a path is matched. Read the Ingress as YAML."
    ko: "`kubectl describe`에는 경로를 비교하는 방식이 나오지 않습니다. Ingress를 YAML로 읽어 보세요."
explanation:
  en: "The rule for `/courses` had `pathType: Exact`, so it matched no page below that path. Those requests matched the prefix `/`, and `home` answered them with the status 200. Set the type to `Prefix`."
  ko: "`/courses` 규칙이 `pathType: Exact`여서 하위 페이지와는 일치하지 않았습니다. 그 요청은 접두사 `/`와 일치해 `home`이 상태 코드 200으로 응답했습니다. 타입을 `Prefix`로 바꾸면 됩니다."
find:
  - kubectl exec deployment/student -- visit /courses /courses/101
  - kubectl get ingress portal -n portal -o yaml
