# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: run-to-completion, number: "9.1"}
title: {en: Run work that ends, ko: 끝이 있는 작업 실행하기}
minutes: 25
picture: application
objectives:
  - en: You can run work once, in parallel and on a schedule, and limit its retries.
    ko: 작업을 한 번, 병렬로, 일정에 맞춰 실행하고 재시도 횟수를 제한할 수 있습니다.
  - en: You can choose between a Deployment, a DaemonSet, a StatefulSet, a Job and a CronJob.
    ko: Deployment, DaemonSet, StatefulSet, Job, CronJob 가운데 알맞은 것을 고를 수 있습니다.
cluster:
  preset: basic
  images:
    cafe/stocktake: {logs: [counted 42 bags of coffee], exits: {after: 2s, code: 0}}
    cafe/invoice: {logs: [printed one invoice], exits: {after: 5s, code: 0}}
    cafe/export: {logs: ["fatal: the tax office does not answer"], exits: {after: 1s, code: 1}}
    cafe/backup: {logs: [copying the orders], exits: {after: 100s, code: 0}}
    cafe/sensor: {logs: [measuring the temperature of this machine]}
    cafe/ledger: {logs: [keeping the books]}
    cafe/report: {logs: [sent the report], exits: {after: 2s, code: 0}}
variants:
  copies: {choice: [2, 3, 4]}
  hour: {integer: [18, 23]}
tasks:
  - id: once
    title: {en: Run it once, ko: 한 번 실행하기}
    hints:
      - en: "A Job's image cannot be changed. After a typing error, run `kubectl delete job stocktake`, and create it again."
        ko: "Job의 이미지는 바꿀 수 없습니다. 잘못 입력했다면 `kubectl delete job stocktake`를 실행하고 다시 만드세요."
    checks:
      - id: done
        title: {en: The Job stocktake has succeeded, ko: Job stocktake가 성공했다}
        points: 1
        pods: {of: job/stocktake, are: Succeeded, image: cafe/stocktake}
  - id: many
    title: {en: Share the work, ko: 작업 나누기}
    hints:
      - en: "Both fields belong to the Job's own spec, with the same indentation as template. If the Job already exists, run `kubectl delete job invoices` before you apply the file."
        ko: "두 필드는 Job 자체의 spec에 속하므로 template과 같은 깊이로 들여 씁니다. Job이 이미 있다면 파일을 적용하기 전에 `kubectl delete job invoices`를 실행하세요."
    checks:
      - id: six
        points: 2
        eventually: 2m
        pods: {of: job/invoices, are: Succeeded, image: cafe/invoice, count: 6}
      - id: two
        title: {en: The Job runs two pods at a time, ko: Job이 Pod를 한 번에 두 개씩 실행한다}
        points: 1
        after: [six]
        has: {of: job/invoices, fields: {spec: {completions: 6, parallelism: 2}}}
  - id: fail
    title: {en: Give up in time, ko: 제때 포기하기}
    hints:
      - en: "backoffLimit counts the retries, so it is one less than the number of attempts. Keep restartPolicy: Never. To start over, run `kubectl delete job export`."
        ko: "backoffLimit은 재시도 횟수이므로 전체 시도 횟수보다 하나 적습니다. restartPolicy: Never는 그대로 두세요. 처음부터 다시 하려면 `kubectl delete job export`를 실행하세요."
    checks:
      - id: three
        title: {en: The Job export gave up after three failed pods, ko: Job export가 Pod 세 개가 실패한 뒤에 포기했다}
        points: 3
        eventually: 90s
        all:
          - pods: {of: job/export, are: Failed, image: cafe/export, count: 3}
          - has: {of: job/export, fields: {status: {conditions: [{type: Failed, reason: BackoffLimitExceeded}]}}}
  - id: schedule
    title: {en: Run it on a schedule, ko: 일정에 맞춰 실행하기}
    hints:
      - afterFailed: nightly
        en: "The minute comes first, and then the hour. Change spec.schedule with `kubectl edit cronjob backup`."
        ko: "분이 먼저, 시가 그다음입니다. `kubectl edit cronjob backup`으로 spec.schedule을 바꾸세요."
      - afterFailed: alone
        en: "`kubectl explain cronjob.spec.concurrencyPolicy` describes the three policies. Replace would stop a backup halfway."
        ko: "`kubectl explain cronjob.spec.concurrencyPolicy`에 세 정책의 설명이 나옵니다. Replace는 백업을 도중에 중단합니다."
    checks:
      - id: nightly
        title: {en: "The CronJob backup runs every day at 02:30", ko: "CronJob backup이 매일 02:30에 실행된다"}
        points: 2
        has:
          of: cronjob/backup
          fields:
            spec:
              schedule: 30 2 * * *
              suspend: false
              jobTemplate: {spec: {template: {spec: {containers: [{image: {$contains: cafe/backup}}]}}}}
      - id: alone
        title: {en: A new backup neither overlaps nor stops a running one, ko: 새 백업이 실행 중인 백업과 겹치거나 그것을 중단하지 않는다}
        points: 1
        has: {of: cronjob/backup, fields: {spec: {concurrencyPolicy: Forbid}}}
  - id: your-turn
    title: {en: "Your turn: choose the workload", ko: "직접 해 보기: 워크로드 고르기"}
    hints:
      - afterFailed: sensor
        en: "Two replicas could land on the same node, and a third node would get none. One kind in the table counts nodes instead, and has no field replicas."
        ko: "레플리카 두 개는 같은 노드에 배치될 수 있고, 세 번째 노드에는 Pod가 생기지 않습니다. 표에는 노드 수를 따르는 종류가 하나 있습니다. 그 종류에는 replicas 필드가 없습니다."
      - afterFailed: ledger
        en: "The pods of a Deployment get random names. One kind in the table numbers its pods. Its manifest needs only another kind than that of a Deployment."
        ko: "Deployment의 Pod는 임의의 이름을 받습니다. 표에는 Pod에 번호를 붙이는 종류가 하나 있습니다. Deployment의 매니페스트에서 kind만 바꾸면 됩니다."
      - afterFailed: report
        en: "Create it as you created backup. The minute is 0: with a * in its place, the report would run 60 times in that hour."
        ko: "backup을 만들 때처럼 만드세요. 분은 0입니다. 그 자리에 *를 쓰면 그 한 시간 동안 보고서가 60번 실행됩니다."
    explanation:
      en: "The DaemonSet follows the nodes, the StatefulSet keeps the names, and the CronJob follows the clock. All three make their pods from the same kind of template."
      ko: "DaemonSet은 노드를 따르고, StatefulSet은 이름을 유지하고, CronJob은 시계를 따릅니다. 셋 모두 같은 형식의 템플릿으로 Pod를 만듭니다."
    checks:
      - id: sensor
        title: {en: "sensor runs once on every node, also on future ones", ko: 앞으로 추가될 노드를 포함해 노드마다 sensor가 하나씩 실행된다}
        points: 3
        runs: {of: daemonset/sensor, image: cafe/sensor, pods: 2}
        says:
          - when: size(found) == 0
            objects: {found: daemonsets}
            en: No workload follows the nodes yet.
            ko: 노드를 따르는 워크로드가 아직 없습니다.
      - id: ledger
        title: {en: "ledger runs ${copies} pods that keep their names", ko: "ledger가 이름이 유지되는 Pod ${copies}개를 실행한다"}
        points: 3
        runs: {of: statefulset/ledger, image: cafe/ledger, pods: "${copies}"}
        says:
          - when: size(found) == 0
            objects: {found: statefulsets}
            en: No workload keeps the names of its pods yet.
            ko: Pod의 이름을 유지하는 워크로드가 아직 없습니다.
      - id: report
        title: {en: "report runs every day at ${hour}:00", ko: "report가 매일 ${hour}:00에 실행된다"}
        points: 2
        has:
          of: cronjob/report
          fields:
            spec:
              schedule: "0 ${hour} * * *"
              suspend: false
              jobTemplate: {spec: {template: {spec: {containers: [{image: {$contains: cafe/report}}]}}}}
