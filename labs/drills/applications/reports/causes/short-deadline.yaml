# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The Job's deadline is shorter than a run
  ko: 실행 시간보다 짧은 Job의 제한 시간
topic: workloads
level: 1
uses: [job-deadline]
break:
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {jobTemplate: {spec: {activeDeadlineSeconds: 5}}}}}
repair:
  - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {jobTemplate: {spec: {activeDeadlineSeconds: 60}}}}}
right:
  five-minutes:
    - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {jobTemplate: {spec: {activeDeadlineSeconds: 300}}}}}
wrong:
  no-deadline:
    - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {jobTemplate: {spec: {activeDeadlineSeconds: null}}}}}
hints:
  - en: The Jobs fail, and leave no pod whose log you could read. A Job's conditions and events say why it failed.
    ko: Job이 실패하는데 로그를 읽을 Pod가 남아 있지 않습니다. 실패한 이유는 Job의 컨디션과 이벤트에 나옵니다.
  - en: Compare the time that a Job is allowed with the time that a run takes.
    ko: Job에 허용된 시간과 한 번 실행하는 데 걸리는 시간을 비교하세요.
explanation:
  en: Someone wanted a deadline of five minutes, and set `activeDeadlineSeconds` to 5. The Job controller deleted each pod after five seconds, and failed the Job with `DeadlineExceeded` without a retry. Set a deadline that is longer than a run.
  ko: 제한 시간을 5분으로 하려다 `activeDeadlineSeconds`에 5를 넣었습니다. Job 컨트롤러는 5초가 지나면 Pod를 삭제하고, 재시도 없이 Job을 `DeadlineExceeded`로 실패 처리했습니다. 제한 시간을 실행 시간보다 길게 잡으면 됩니다.
find:
  - kubectl get jobs -n reports
  - kubectl describe jobs -n reports --show-events
