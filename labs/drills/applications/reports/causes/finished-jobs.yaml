# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: Finished Jobs have used up the quota
  ko: 끝난 Job이 다 써 버린 쿼터
topic: workloads
level: 2
order: -10
uses: [jobs]
break:
  - kubectl: delete jobs --all -n reports
  - wait: 1s
  - create:
      manifest:
        - apiVersion: batch/v1
          kind: Job
          metadata: {name: backfill-1, namespace: reports}
          spec: &backfill {template: {spec: {restartPolicy: Never, containers: [{name: backfill, image: busybox, command: [echo, done]}]}}}
        - {apiVersion: batch/v1, kind: Job, metadata: {name: backfill-2, namespace: reports}, spec: *backfill}
        - {apiVersion: batch/v1, kind: Job, metadata: {name: backfill-3, namespace: reports}, spec: *backfill}
        - {apiVersion: batch/v1, kind: Job, metadata: {name: backfill-4, namespace: reports}, spec: *backfill}
        - {apiVersion: batch/v1, kind: Job, metadata: {name: backfill-5, namespace: reports}, spec: *backfill}
        - {apiVersion: batch/v1, kind: Job, metadata: {name: backfill-6, namespace: reports}, spec: *backfill}
repair:
  - kubectl: delete jobs --all -n reports
  - wait: 1s
  - kubectl: annotate cronjob sales -n reports retry=now
wrong:
  larger-quota:
    - patch: {kind: ResourceQuota, namespace: reports, name: budget, patch: {spec: {hard: {count/jobs.batch: "20"}}}}
hints:
  - en: The CronJob tries to create Jobs, but cannot. Its events have the API server's answer.
    ko: CronJob이 Job을 만들려고 하지만 실패합니다. API 서버의 응답이 이벤트에 나옵니다.
  - en: Which Jobs count against the quota, and who would ever delete them? After your repair, any change to the CronJob, such as an annotation, makes the controller retry at once.
    ko: 어떤 Job이 쿼터를 차지하고 있고, 그 Job은 누가 지워 주나요? 고친 뒤 CronJob에 어노테이션을 다는 등 아무 변경이나 하면 컨트롤러가 곧바로 재시도합니다.
explanation:
  en: Six Jobs of a backfill had finished, but a quota on `count/jobs.batch` counts every Job that exists. The CronJob's history limits apply only to its own Jobs. Delete the finished ones, and give such Jobs a `ttlSecondsAfterFinished` in the future.
  ko: 백필에 쓴 Job 여섯 개는 이미 끝났지만 `count/jobs.batch` 쿼터는 존재하는 Job을 모두 셉니다. CronJob의 이력 제한은 자기가 만든 Job에만 적용됩니다. 끝난 Job을 지우고, 앞으로 이런 Job에는 `ttlSecondsAfterFinished`를 설정하면 됩니다.
find:
  - kubectl describe cronjob sales -n reports
  - kubectl get resourcequotas,jobs -n reports
