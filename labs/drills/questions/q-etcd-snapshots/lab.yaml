# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-etcd-snapshots}
title: {en: etcd snapshots, ko: etcd 스냅샷}
minutes: 8
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [treasury, customs, permits, land-office]}
  old: {choice: [monday, tuesday, thursday, friday]}
  new: {choice: [before-restore, evidence, latest, safety]}
  serial: {integer: [10000, 99999]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create configmap register -n ${ns} --from-literal=serial=s${serial}
  - wait: 5s
  - node:
      name: controlplane
      command:
        - |
          mkdir -p /var/backups/etcd
          cd /etc/kubernetes/pki/etcd
          etcdctl --endpoints=https://127.0.0.1:2379 --cacert=ca.crt --cert=server.crt --key=server.key snapshot save /var/backups/etcd/${old}.db
  - kubectl: delete configmap register -n ${ns}
  - kubectl: create configmap migration -n ${ns} --from-literal=state=failed
tasks:
  - id: question
    title: {en: etcd snapshots, ko: etcd 스냅샷}
    checks:
      - id: saved
        title: {en: The new snapshot has the state from before the restore, ko: 새 스냅샷에 복원 전의 상태가 들어 있다}
        points: 3
        trial:
          does: {en: We restored your snapshot in a new cluster., ko: 저장한 스냅샷을 새 클러스터에 복원했습니다.}
          on: fresh
          files: [{node: controlplane, path: "/var/backups/etcd/${new}.db"}]
          steps:
            - node:
                name: controlplane
                command:
                  - |
                    etcdutl snapshot restore /var/backups/etcd/${new}.db --data-dir /var/lib/etcd-trial &&
                      sed -i 's#path: /var/lib/etcd$#path: /var/lib/etcd-trial#' /etc/kubernetes/manifests/etcd.yaml
          checks:
            - {has: "configmap/migration -n ${ns}", eventually: 90s}
      - id: restored
        title: {en: The cluster runs with the state of the old snapshot, ko: 클러스터가 예전 스냅샷의 상태로 동작한다}
        points: 3
        eventually: 2m
        all:
          - has: {of: "configmap/register -n ${ns}", fields: {data: {serial: "s${serial}"}}}
          - gone: configmap/migration -n ${ns}
          - up: etcd
          - up: apiServer
