# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-nightly-job}
title: {en: A nightly job, ko: 야간 작업}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [finance, payroll, audit, treasury]}
  job: {choice: [settle, reconcile, rollup, closing]}
  hour: {integer: [1, 5]}
  minute: {integer: [10, 55]}
  keep: {integer: [4, 9]}
  seconds: {choice: [90, 150, 200, 400]}
setup:
  - kubectl: create namespace ${ns}
tasks:
  - id: question
    title: {en: A nightly job, ko: 야간 작업}
    checks:
      - id: schedule
        title: {en: The CronJob runs the image at the required time, ko: CronJob이 요구한 시각에 이미지를 실행한다}
        points: 2
        has:
          of: cronjob/${job} -n ${ns}
          fields:
            spec:
              schedule: ${minute} ${hour} * * *
              suspend: {$not: true}
              jobTemplate: {spec: {template: {spec: {containers: [{image: "busybox:1.36"}]}}}}
      - id: policy
        title: {en: "It skips overlapping runs, and keeps the required history", ko: 겹치는 실행을 건너뛰고 요구한 만큼 이력을 보관한다}
        points: 1
        has: {of: "cronjob/${job} -n ${ns}", fields: {spec: {concurrencyPolicy: Forbid, successfulJobsHistoryLimit: "${keep}"}}}
      - id: deadline
        title: {en: Its Jobs have the time limit, ko: Job에 시간 제한이 있다}
        points: 1
        hide: wanted
        has: {of: "cronjob/${job} -n ${ns}", fields: {spec: {jobTemplate: {spec: {activeDeadlineSeconds: "${seconds}"}}}}}
      - id: ran
        title: {en: The manual Job has completed and printed the text, ko: 수동 Job이 완료되어 문구를 출력했다}
        points: 2
        after: [schedule]
        all:
          - condition: {of: "job/${job}-now -n ${ns}", type: Complete}
          - logs: {of: "job/${job}-now -n ${ns}", output: {contains: "${job} done"}}
