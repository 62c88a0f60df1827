# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A subPath hides the existing data
  ko: 기존 데이터를 가린 subPath
topic: storage
level: 1
order: -20
uses: [ledger-2]
break:
  - patch:
      kind: StatefulSet
      namespace: finance
      name: ledger
      patch: {spec: {template: {spec: {containers: [{name: ledger, volumeMounts: [{mountPath: /data, subPath: db}]}]}}}}
  - kubectl: rollout status statefulset/ledger -n finance --timeout=120s
repair:
  - patch:
      kind: StatefulSet
      namespace: finance
      name: ledger
      patch: {spec: {template: {spec: {containers: [{name: ledger, volumeMounts: [{mountPath: /data, subPath: null}]}]}}}}
right:
  undo:
    - kubectl: rollout undo statefulset/ledger -n finance
wrong:
  second-copy:
    - node: {name: worker1, command: [cp /mnt/ledger/journal /mnt/ledger/db/]}
    - node: {name: worker2, command: [cp /mnt/ledger/journal /mnt/ledger/db/]}
    - node: {name: worker3, command: [cp /mnt/ledger/journal /mnt/ledger/db/]}
hints:
  - en: The members have no entries. Are the entries gone? Compare `/data` in a pod with the volume's directory on its node.
    ko: 멤버에 거래 내역이 없습니다. 정말 사라졌을까요? Pod의 `/data`와 노드의 볼륨 디렉터리를 비교하세요.
  - en: Read the container's `volumeMounts`. Which part of the volume does it mount?
    ko: 컨테이너의 `volumeMounts`를 읽어 보세요. 볼륨의 어느 부분을 마운트하나요?
explanation:
  en: "The mount got `subPath: db`. The kubelet created that directory in each volume, and the members started new journals in it. The old journals were one level higher all the time. Remove the `subPath`."
  ko: "마운트에 `subPath: db`가 추가되었습니다. kubelet이 볼륨마다 그 디렉터리를 만들었고, 멤버는 그 안에 새 저널을 만들었습니다. 기존 저널은 한 단계 위에 그대로 있었습니다. `subPath`를 지우면 됩니다."
find:
  - labkit node worker1 -- ls -lR /mnt/ledger
  - kubectl describe pod ledger-0 -n finance
