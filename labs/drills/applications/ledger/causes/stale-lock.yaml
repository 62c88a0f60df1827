# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: An interrupted backup left its lock on a volume
  ko: 중단된 백업이 볼륨에 남긴 잠금 파일
topic: storage
level: 2
break:
  - node: {name: worker1, command: ['echo "held by the pod nightly-backup-x7k2p" > /mnt/ledger/backup.lock']}
  - kubectl: delete pod ledger-0 -n finance --ignore-not-found --wait=false
repair:
  - node: {name: worker1, command: [rm /mnt/ledger/backup.lock]}
  - kubectl: delete pod ledger-0 -n finance --ignore-not-found --wait=false
wrong:
  skip-entrypoint:
    - patch: {kind: StatefulSet, namespace: finance, name: ledger, patch: {spec: {template: {spec: {containers: [{name: ledger, command: [ledger]}]}}}}}
    - kubectl: delete pods --all -n finance --wait=false
  empty-disk:
    - node: {name: worker1, command: [rm /mnt/ledger/*]}
    - kubectl: delete pod ledger-0 -n finance --wait=false
hints:
  - en: One member exits as soon as it starts, and so does its replacement. Read its log. What outlives a pod?
    ko: 한 멤버가 시작하자마자 종료되고, 새로 만든 Pod도 마찬가지입니다. 로그를 읽어 보세요. Pod가 사라져도 남는 것은 무엇인가요?
  - en: You cannot run `exec` in a container that has exited. Follow its claim to the volume, and open a shell on that node.
    ko: 종료된 컨테이너에서는 `exec`를 쓸 수 없습니다. 클레임에서 볼륨을 찾아 그 노드의 셸을 여세요.
explanation:
  en: A backup was killed before it could remove its lock file. The file is on the persistent volume, so every new `ledger-0` found it and refused to start. Make sure that the holder of the lock is gone, and remove only that file on the node.
  ko: 백업이 잠금 파일을 지우기 전에 강제 종료되었습니다. 파일이 퍼시스턴트 볼륨에 있으므로 `ledger-0`을 새로 만들어도 매번 이 파일 때문에 시작하지 못했습니다. 잠금을 건 Pod가 없는지 확인하고 노드에서 그 파일만 지우면 됩니다.
find:
  - kubectl logs ledger-0 -n finance
  - labkit node worker1 -- ls -l /mnt/ledger
