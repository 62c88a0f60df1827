# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: drain-with-a-budget
# kubectl drain cordons the node and evicts its pods by name, but the names differ from run to run. A step can delete the pods on a
# node without naming them.
steps:
  - {task: drain, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: true}}}}
  - scale: {kind: Deployment, name: shop, replicas: 3}
  - wait: 10s
  - delete: {kind: Pod, fieldSelector: spec.nodeName=worker1}
  - {task: return, patch: {kind: Node, name: worker1, patch: {spec: {unschedulable: false}}}}
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - wait: 10s
  - scale: {kind: Deployment, name: shop, replicas: 3}
  - wait: 10s
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - {task: your-turn, only: {cause: taint}, kubectl: taint node worker1 kernel-upgrade-}
  - {task: your-turn, only: {cause: config}, patch: {kind: ConfigMap, namespace: payments, name: settings, patch: {data: {currency: KRW}}}}
  - {task: your-turn, only: {cause: overlap}, kubectl: delete poddisruptionbudget old-backend -n payments}
  - kubectl: drain worker2 --timeout=60s
answers: {}
equivalent:
  - mutants: [step-2.scale.replicas]
    because:
      en: Two extra pods keep the shop available just as well as one.
      ko: Pod를 두 개 늘려도 하나 늘린 것과 마찬가지로 쇼핑몰이 유지됩니다.
  - mutants: [drain/available, return/available, your-turn/available]
    because:
      en: These checks award the points for the rule up, which fails first if fewer than two pods are ready.
      ko: up 규칙을 지킨 데 점수를 주는 검사입니다. 준비된 Pod가 두 개보다 적으면 그 규칙이 먼저 실패합니다.
  - mutants: [drain/budget]
    because:
      en: An unchanged budget counts the two ready pods, so the rule untouched or up fails first.
      ko: PDB를 바꾸지 않았다면 준비된 Pod 두 개가 집계되므로, untouched나 up 규칙이 먼저 실패합니다.
