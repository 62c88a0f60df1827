# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A trial admission policy denies instead of warning
  ko: 경고 대신 거부하는 시험용 어드미션 정책
topic: security
level: 2
break:
  - create:
      manifest:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: team-label}
        spec:
          matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
          validations: [{expression: has(object.metadata.labels) && 'team' in object.metadata.labels}]
  - create:
      manifest:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: team-label-trial}
        spec:
          policyName: team-label
          validationActions: [Deny]
          matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}}
  - wait: 1s
  - delete: {kind: Pod, namespace: shop, labelSelector: "app in (frontend, backend)"}
repair:
  - patch: {kind: ValidatingAdmissionPolicyBinding, name: team-label-trial, patch: {spec: {validationActions: [Warn]}}}
  - kubectl: rollout restart deployment frontend backend -n shop
  - wait: 1s   # kubectl refuses two restarts within a second
right:
  comply:
    - patch: {kind: Deployment, namespace: shop, name: backend, patch: {spec: {template: {metadata: {labels: {team: shop}}}}}}
    - patch: {kind: Deployment, namespace: shop, name: frontend, patch: {spec: {template: {metadata: {labels: {team: shop}}}}}}
wrong:
  backend-only:
    - patch: {kind: Deployment, namespace: shop, name: backend, patch: {spec: {template: {metadata: {labels: {team: shop}}}}}}
hints:
  - en: The shop's ReplicaSets cannot create pods. Read their events.
    ko: 쇼핑몰의 ReplicaSet이 Pod를 만들지 못합니다. 이벤트를 읽어 보세요.
  - en: The event names a policy and its binding. Either meet the rule, or change the binding's `validationActions`.
    ko: 이벤트에 정책과 바인딩의 이름이 나옵니다. 규칙을 만족시키거나 바인딩의 `validationActions`를 바꾸세요.
explanation:
  en: A ValidatingAdmissionPolicy required a `team` label on new pods. It was only a trial, but its binding had the action `Deny`. Change the action to `Warn`, or add the label to both pod templates.
  ko: ValidatingAdmissionPolicy가 새 Pod에 `team` 레이블을 요구했습니다. 시험용이었는데 바인딩의 동작이 `Deny`였습니다. `Warn`으로 바꾸거나 두 Pod 템플릿에 레이블을 추가하면 됩니다.
find:
  - kubectl get events -n shop --field-selector reason=FailedCreate
  - kubectl get validatingadmissionpolicybinding team-label-trial -o yaml
