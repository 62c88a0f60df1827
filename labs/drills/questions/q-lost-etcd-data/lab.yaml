# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-lost-etcd-data}
title: {en: etcd has lost its data, ko: 데이터를 잃은 etcd}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [notary, pensions, census, patents]}
  shift: {integer: [0, 2]}
  serial: {integer: [1000, 9999]}
  folder: {choice: [/srv/snapshots, /opt/backups, /var/backups/etcd]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create configmap register -n ${ns}
  - node:
      name: controlplane
      command:
        - |
          set -e
          mkdir -p ${folder} /tmp/saved
          cd /etc/kubernetes/pki/etcd
          for n in 1 2 3; do
            kubectl patch configmap register -n ${ns} -p "data: {serial: s${serial}-$n}"
            sleep 2
            etcdctl --endpoints=https://127.0.0.1:2379 --cacert=ca.crt --cert=server.crt --key=server.key \
              snapshot save /tmp/saved/copy-$(((n + ${shift}) % 3 + 1)).db
          done
          cp /tmp/saved/* ${folder}/
          rm -r /tmp/saved
          mv /etc/kubernetes/manifests/etcd.yaml /root/
  - wait: 40s
  - node:
      name: controlplane
      command:
        - |
          rm -r /var/lib/etcd
tasks:
  - id: question
    title: {en: etcd has lost its data, ko: 데이터를 잃은 etcd}
    checks:
      - id: restored
        title: {en: The cluster runs with restored data, ko: 클러스터가 복원된 데이터로 동작한다}
        points: 3
        eventually: 3m
        all:
          - up: etcd
          - up: apiServer
          - has: configmap/register -n ${ns}
      - id: latest
        title: {en: The data is that of the latest snapshot, ko: 가장 최근 스냅샷의 데이터이다}
        points: 3
        after: [restored]
        has: {of: "configmap/register -n ${ns}", fields: {data: {serial: "s${serial}-3"}}}
