# yaml-language-server: $schema=../../../../schemas/lab.schema.json
#
# The healthy ledger. The files in causes/ break it, in this `order`:
#   -20  causes that need a whole rollout     -10  causes that need the pod ledger-1     0  all others
# The StatefulSet starts its pods in order, so a cause in one member hides those in the members after it.
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: drills}
title: {en: The books do not balance, ko: 맞지 않는 장부}
minutes: 15
picture: application
objectives:
  - en: You can repair a StatefulSet without losing the identity or the data of its pods.
    ko: Pod의 고유한 이름과 데이터를 잃지 않고 StatefulSet을 고칠 수 있습니다.
variants:
  release: {integer: [2, 99]}
  rent: {integer: [700, 990]}
  wages: {integer: [400, 690]}
  sales: {integer: [100, 390]}
cluster:
  preset: standard
  nodes: {count: 3}
  images:
    finance/ledger:
      entrypoint: [/app/start]
      programs: [ledger]
      logs: [listening on port 7000]
      files: &files
        /app/start: |
          #!/bin/sh
          [ ! -e /data/backup.lock ] || { echo "fatal: /data/backup.lock exists:" $(cat /data/backup.lock); exit 1; }
          touch /data/journal || exit 1
          echo "opened /data/journal with $(wc -l < /data/journal) entries"
          name=$HOSTNAME.ledger.finance.svc.cluster.local
          until dig +short $name | grep -q '^[0-9]'; do echo "waiting for my name $name to resolve"; sleep 2; done
          exec ledger
      serves:
        - port: 7000
          paths:
            /healthz: {body: ok}
            /v2/journal: {script: cat /data/journal}
            /v2/balance:
              script: |
                awk -v member=$HOSTNAME '{sum += $3} END {print member ": " NR + 0 " entries, balance " sum + 0}' /data/journal
    finance/ledger:1.9:
      entrypoint: [/app/start]
      programs: [ledger]
      logs: [listening on port 7000 with API version 1]
      files: *files
      serves: [{port: 7000, paths: {/healthz: {body: ok}}}]
    finance/ledger:3.0-rc1:
      logs: ["fatal: cannot read /data/journal: unknown format"]
      exits: {after: 1s, code: 1}
    finance/accountant:
      entrypoint: [sleep, infinity]
      programs: [accountant]
      files:
        /usr/local/bin/trial-balance: |
          #!/bin/sh
          for address in $(dig +short ledger.finance.svc.cluster.local | grep '^[0-9]'); do
            reply=$(curl -fsS -m 2 http://$address:7000/v2/balance 2>&1) && echo "$reply" || echo "$address: $reply"
          done | sort | awk '
            {print}
            $3 == "entries," {members++; entries += $2; total += $5}
            END {
              if (members != 3) print "The books are incomplete: " members + 0 " of 3 members answered."
              else if (entries == 0) print "The books are empty."
              else if (total != 0) print "The books are off by " total "."
              else print "The books balance."
            }'
submission:
  continues: [any]
hidesFaults: true
setup:
  - node: {name: worker1, command: ['mkdir -p /mnt/ledger && printf "1 rent -${rent}\n3 sales ${sales}\n" > /mnt/ledger/journal']}
  - node: {name: worker2, command: ['mkdir -p /mnt/ledger && printf "1 rent ${rent}\n2 wages -${wages}\n" > /mnt/ledger/journal']}
  - node: {name: worker3, command: ['mkdir -p /mnt/ledger && printf "2 wages ${wages}\n3 sales -${sales}\n" > /mnt/ledger/journal']}
  - create: {file: disks.yaml}
  - wait: 100ms   # A claim that finds no available volume waits 15 seconds for the next attempt.
  - create: {file: ledger.yaml}
  - kubectl: rollout status statefulset/ledger -n finance --timeout=120s
tasks:
  - id: repair
    title: {en: Balance the books, ko: 장부 맞추기}
    deletes: [statefulset/ledger -n finance]   # Its claim templates cannot be edited.
    setup:
      - wait: 35s   # DNS answers are cached for 30 seconds.
    checks:
      - id: balance
        title: {en: The books balance, ko: 장부가 맞는다}
        points: 5
        eventually: 120s
        exec: &balance {in: deployment/accountant, command: trial-balance | tail -n 1, output: {equals: The books balance.}}
        hint:
          en: Run the trial balance, and compare its lines with the pods in `finance`. Which member is missing, or has no entries?
          ko: 시산표를 뽑아 `finance`의 Pod와 비교해 보세요. 어느 멤버가 빠졌거나 거래 내역이 없나요?
      - id: release
        title: {en: "Last night's release is kept: 2.${release}", ko: "어젯밤 릴리스가 그대로다: 2.${release}"}
        points: 0
        after: [balance]
        has:
          of: statefulset/ledger -n finance
          fields: {spec: {template: {spec: {containers: [{image: "finance/ledger:2.${release}"}]}}}}
        hint:
          en: A rollback or an old manifest also removes changes that were right. Restore the release, and change only what is broken.
          ko: 롤백하거나 예전 매니페스트를 적용하면 정상적인 변경까지 사라집니다. 릴리스를 복구하고, 고장 난 부분만 바꾸세요.
      - id: members
        title: {en: All three members are ready and up to date, ko: 세 멤버가 모두 최신 상태로 준비되어 있다}
        points: 2
        after: [release]
        of: statefulset/ledger -n finance
        eventually: 120s
        all:
          - runs: {pods: 3}
          - has: {fields: {status: {updatedReplicas: 3}}}   # `runs` accepts a rollout that ends at a partition.
        hint:
          en: The StatefulSet itself must run all three members from its current template. Changes to a single pod are lost with that pod.
          ko: StatefulSet이 현재 템플릿으로 세 멤버를 모두 실행해야 합니다. Pod 하나에 직접 한 변경은 그 Pod와 함께 사라집니다.
      - id: container
        title: {en: The container has its entrypoint and its probe, ko: 컨테이너의 엔트리포인트와 프로브가 그대로다}
        points: 1
        after: [release]
        has:
          of: statefulset/ledger -n finance
          fields:
            spec:
              template:
                spec: {containers: [{command: {$oneOf: [null, [/app/start]]}, readinessProbe: {httpGet: {path: /healthz}}}]}
        hint:
          en: Without them, a member counts as ready although it is not safe to use. Restore them, and give the member what it waits for.
          ko: 이 둘이 없으면 안전하게 쓸 수 없는 멤버도 준비된 것으로 취급됩니다. 원래대로 되돌리고, 멤버가 기다리는 조건을 채워 주세요.
      - id: volumes
        title: {en: Each member writes to its own disk, ko: 각 멤버가 자기 디스크에 기록한다}
        points: 0
        after: [members]
        eventually: 120s
        all:
          - pods: {of: pod/ledger-0 -n finance, on: worker1, mounts: {/data: pvc/data-ledger-0}}
          - pods: {of: pod/ledger-1 -n finance, on: worker2, mounts: {/data: pvc/data-ledger-1}}
          - pods: {of: pod/ledger-2 -n finance, on: worker3, mounts: {/data: pvc/data-ledger-2}}
          - runs: {of: statefulset/ledger -n finance, container: {volumeMounts: [{name: data, subPath: null}]}}
          - has:
              of: persistentvolumes
              count: {atLeast: 3}
              fields:
                spec: {local: {path: {$oneOf: [/mnt/ledger, /mnt/ledger/]}}, persistentVolumeReclaimPolicy: Retain}
                status: {phase: Bound}
        hint:
          en: New entries must go to the same place as the old ones. Follow the storage from the mount to the claim to the volume.
          ko: 새 거래도 기존 거래와 같은 곳에 기록되어야 합니다. 마운트, 클레임, 볼륨을 차례로 따라가세요.
      - id: entries
        title: {en: No entry is lost or changed, ko: 사라지거나 바뀐 거래 내역이 없다}
        points: 3
        after: [volumes]
        exec:
          in: deployment/accountant
          command: for n in 0 1 2; do curl -s -m 2 ledger-$n.ledger.finance:7000/v2/journal; done
          output: {equals: "1 rent -${rent}\n3 sales ${sales}\n1 rent ${rent}\n2 wages -${wages}\n2 wages ${wages}\n3 sales -${sales}"}
        hint:
          en: Books can also balance with invented entries. Give each member its original journal. If you deleted one, take that back with `labkit undo`.
          ko: 거래를 지어내도 장부는 맞습니다. 각 멤버에 원래 저널을 연결하세요. 저널을 지웠다면 `labkit undo`로 되돌리세요.
      - id: lasts
        title: {en: The books also balance with new pods, ko: Pod가 교체되어도 장부가 맞는다}
        points: 2
        after: [members]
        when: [{replacePods: pods -n finance}, {replacePods: deployment/accountant}, {wait: 20s}]
        eventually: 120s
        exec: *balance
        hint:
          en: The ledger depends on the pods that run now, or something undoes your repair. Delete a member, and watch its replacement.
          ko: 원장이 지금 실행 중인 Pod에 의존하고 있거나, 고친 것을 무언가가 되돌리고 있습니다. 멤버 하나를 삭제하고 새 Pod를 지켜보세요.
