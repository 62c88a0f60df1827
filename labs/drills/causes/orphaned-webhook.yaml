# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A webhook's server was uninstalled
  ko: 서버가 제거된 웹훅
topic: security
level: 2
break:
  - create:
      manifest:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: image-scanner}
        webhooks:
          - name: scanner.example.com
            admissionReviewVersions: [v1]
            sideEffects: None
            failurePolicy: Fail
            clientConfig: {service: {namespace: scanner, name: scanner}}
            namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}
            rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  - wait: 1s
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - kubectl: delete validatingwebhookconfiguration image-scanner
  - kubectl: rollout restart deployment frontend -n shop
  - wait: 1s   # kubectl refuses two restarts within a second
hints:
  - en: "The frontend's pods are not created. Read the events: what does the API server call first?"
    ko: frontend Pod가 만들어지지 않습니다. 이벤트를 읽어 보세요. API 서버가 먼저 무엇을 호출하나요?
  - en: List the ValidatingWebhookConfigurations. Does the Service that they call still exist?
    ko: ValidatingWebhookConfiguration 목록을 보세요. 호출하는 Service가 아직 있나요?
explanation:
  en: "An image scanner's namespace was deleted, but its webhook configuration is cluster-scoped and stayed. With `failurePolicy: Fail`, the API server rejected each new pod because it could not reach the webhook. Delete the configuration."
  ko: "이미지 스캐너의 네임스페이스는 삭제되었지만 클러스터 범위인 웹훅 설정은 남았습니다. `failurePolicy: Fail`이므로 웹훅에 접속하지 못한 API 서버는 새 Pod를 모두 거부했습니다. 웹훅 설정을 지우면 됩니다."
find:
  - kubectl get events -n shop --field-selector reason=FailedCreate
  - kubectl get validatingwebhookconfigurations
