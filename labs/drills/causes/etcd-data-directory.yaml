# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: etcd has started with an empty data directory
  ko: 빈 데이터 디렉터리로 시작한 etcd
topic: etcd
level: 3
order: 50
uses: [etcd-manifest, etcd-store]
break:
  - node: {name: master, command: ["sed -i 's,path: /var/lib/etcd$,path: /mnt/ssd/etcd,' /etc/kubernetes/manifests/etcd.yaml"]}
repair:
  - node: {name: master, command: ["sed -i s,/mnt/ssd/etcd,/var/lib/etcd, /etc/kubernetes/manifests/etcd.yaml"]}
  - wait: 60s
right:
  move-the-data:
    - node: {name: master, command: [mv /etc/kubernetes/manifests/etcd.yaml /tmp]}
    - wait: 10s
    - node: {name: master, command: [rm -r /mnt/ssd/etcd && cp -r /var/lib/etcd /mnt/ssd/etcd && mv /tmp/etcd.yaml /etc/kubernetes/manifests]}
    - wait: 60s
hints:
  - en: All objects seem to be gone. Before you recreate anything, ask where they were stored.
    ko: 오브젝트가 모두 사라진 것처럼 보입니다. 다시 만들기 전에, 원래 어디에 저장되어 있었는지 생각해 보세요.
  - en: Compare the volumes in etcd's manifest on `master` with the runbook.
    ko: "`master`에 있는 etcd 매니페스트의 볼륨을 런북과 비교하세요."
explanation:
  en: etcd's volume was pointed to a new disk, but the data was not copied. With an empty directory, etcd starts a new, empty store. The old data is intact, so point the volume back to `/var/lib/etcd`. On a real cluster, stop the API server during the change, as you would for a restore.
  ko: etcd의 볼륨을 새 디스크로 바꾸면서 데이터를 복사하지 않았습니다. 디렉터리가 비어 있으면 etcd는 빈 저장소로 새로 시작합니다. 기존 데이터는 그대로 있으므로 볼륨을 `/var/lib/etcd`로 되돌리면 됩니다. 실제 클러스터에서는 복원할 때처럼 API 서버를 멈춰 두고 작업하세요.
find:
  - kubectl get namespaces
  - "labkit node master -- grep path: /etc/kubernetes/manifests/etcd.yaml"
