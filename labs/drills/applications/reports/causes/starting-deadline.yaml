# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A starting deadline of zero skips every run
  ko: 모든 실행을 건너뛰게 한 시작 기한 0초
topic: workloads
level: 3
break:
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {startingDeadlineSeconds: 0}}}
repair:
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {startingDeadlineSeconds: null}}}
right:
  longer:
    - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {startingDeadlineSeconds: 30}}}
wrong:
  one-run:
    - kubectl: create job by-hand --from=cronjob/sales -n reports
hints:
  - en: The CronJob starts no Job, although a Job that you create from it by hand does start. Read the fields that decide when a run begins.
    ko: 직접 만든 Job은 시작되는데 CronJob은 Job을 시작하지 않습니다. 실행 시점을 정하는 필드들을 읽어 보세요.
  - en: The controller notices each scheduled time a moment after it has passed. How late may a run start?
    ko: 컨트롤러는 예정된 시각이 조금 지난 뒤에야 그 사실을 알아챕니다. 실행은 얼마나 늦게까지 시작할 수 있나요?
explanation:
  en: Someone set `startingDeadlineSeconds` to 0 to turn the deadline off. It means that a run may not start late at all, and the controller always wakes up a moment after the scheduled time. It skipped every run. Remove the field, or allow at least ten seconds.
  ko: 시작 기한을 끄려고 `startingDeadlineSeconds`를 0으로 설정했습니다. 하지만 0은 조금도 늦게 시작하면 안 된다는 뜻이고, 컨트롤러는 항상 예정된 시각보다 조금 늦게 동작하므로 모든 실행을 건너뛰었습니다. 필드를 지우거나 10초 이상으로 설정하면 됩니다.
find:
  - kubectl get cronjobs,jobs -n reports
  - kubectl describe cronjob sales -n reports
