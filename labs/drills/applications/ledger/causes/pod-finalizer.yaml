# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A finalizer keeps a deleted member's name in use
  ko: 삭제된 멤버의 이름을 붙잡고 있는 파이널라이저
topic: workloads
level: 1
order: -10
uses: [ledger-1]
break:
  - patch: {kind: Pod, namespace: finance, name: ledger-1, patch: {metadata: {finalizers: [backup.example.com/snapshot]}}}
  - kubectl: delete pod ledger-1 -n finance --wait=false
repair:
  - patch: {kind: Pod, namespace: finance, name: ledger-1, patch: {metadata: {finalizers: null}}}
wrong:
  force:
    - kubectl: delete pod ledger-1 -n finance --force --grace-period=0 --wait=false
hints:
  - en: One member was deleted, but its pod is still listed. A StatefulSet cannot create a second pod with the same name.
    ko: 삭제된 멤버의 Pod가 아직 목록에 있습니다. StatefulSet은 이름이 같은 Pod를 하나 더 만들 수 없습니다.
  - en: Read the `metadata` of that pod. What does the API server wait for, and does anything in this cluster provide it?
    ko: 그 Pod의 `metadata`를 읽어 보세요. API 서버는 무엇을 기다리고 있고, 그 일을 할 컨트롤러가 이 클러스터에 있나요?
explanation:
  en: The pod `ledger-1` had the finalizer of a backup operator that is no longer installed. Its container stopped, but the object stayed, and a StatefulSet replaces a pod only when its name is free. `--force` does not skip finalizers. Remove the finalizer.
  ko: Pod `ledger-1`에 이미 제거된 백업 오퍼레이터의 파이널라이저가 남아 있었습니다. 컨테이너는 멈췄지만 오브젝트는 남았고, StatefulSet은 그 이름이 비어야 Pod를 다시 만듭니다. `--force`도 파이널라이저를 건너뛰지 않습니다. 파이널라이저를 지우면 됩니다.
find:
  - kubectl get pods -n finance
  - kubectl get pod ledger-1 -n finance -o jsonpath='{.metadata.deletionTimestamp} {.metadata.finalizers}'
