# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The CronJob is still suspended
  ko: 일시 중지된 채 남은 CronJob
topic: workloads
level: 1
break:
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {suspend: true}}}
repair:
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {suspend: false}}}
wrong:
  one-run:
    - kubectl: create job by-hand --from=cronjob/sales -n reports
hints:
  - en: Does the CronJob start any Jobs? Look at when it last did.
    ko: CronJob이 Job을 시작하고 있나요? 마지막으로 시작한 때를 확인하세요.
  - en: Read every column of `kubectl get cronjobs -n reports`.
    ko: "`kubectl get cronjobs -n reports`의 모든 열을 읽어 보세요."
explanation:
  en: The CronJob was suspended for maintenance, and nobody resumed it. A suspended CronJob starts no Jobs and records no events. Set `suspend` to `false`, and it starts the last missed run at once.
  ko: 점검을 위해 CronJob을 일시 중지한 뒤 아무도 재개하지 않았습니다. 일시 중지된 CronJob은 Job을 시작하지 않고 이벤트도 남기지 않습니다. `suspend`를 `false`로 바꾸면 마지막으로 놓친 실행을 곧바로 시작합니다.
find:
  - kubectl get cronjobs,jobs -n reports
