# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A Job that never ends blocks all later runs
  ko: 이후의 실행을 모두 막은 끝나지 않는 Job
topic: workloads
level: 2
order: -10
uses: [jobs, job-deadline]
break:
  - patch:
      kind: CronJob
      namespace: reports
      name: sales
      patch:
        spec:
          jobTemplate:
            spec: {activeDeadlineSeconds: null, template: {spec: {containers: [{name: generator, env: [{name: DEBUG_PORT, value: "5005"}]}]}}}
  - wait:
      until:
        cel: "pods.exists(p, p.status.phase == 'Running' && size(p.spec.containers[0].env) == 2)"
        objects: {pods: {kind: Pod, namespace: reports, labelSelector: app=sales}}
      atMost: 90s
  - patch:
      kind: CronJob
      namespace: reports
      name: sales
      patch:
        spec:
          jobTemplate:
            spec: {activeDeadlineSeconds: 60, template: {spec: {containers: [{name: generator, env: [{name: DEBUG_PORT, $patch: delete}]}]}}}
repair:
  - kubectl: delete jobs --all -n reports
wrong:
  allow-overlap:
    - patch: {kind: CronJob, namespace: reports, name: sales, patch: {spec: {concurrencyPolicy: Allow}}}
  delete-the-pod:
    - delete: {kind: Pod, namespace: reports, labelSelector: app=sales}
hints:
  - en: The CronJob looks right, but it has started no Job for minutes. Read its events, and look at the age of its last Job.
    ko: CronJob에는 문제가 없어 보이는데 몇 분째 새 Job을 시작하지 않습니다. 이벤트와 마지막 Job의 생성 시간을 확인하세요.
  - en: Compare the active Job with the CronJob's template. A Job keeps the template with which it was created, also for a new pod.
    ko: 실행 중인 Job을 CronJob의 템플릿과 비교하세요. Job은 만들어질 때의 템플릿을 계속 쓰며, Pod를 새로 만들 때도 마찬가지입니다.
explanation:
  en: A colleague turned on a debugger and removed the deadline for one run, and then restored the CronJob. That run's Job kept waiting for the debugger, and with `Forbid`, the CronJob skipped every later run. Delete the Job. If you delete only its pod, the Job creates the same pod again.
  ko: 동료가 한 번만 디버거를 켜고 제한 시간을 없애 실행한 뒤 CronJob을 원래대로 돌려놓았습니다. 그때 만들어진 Job은 계속 디버거를 기다렸고, `Forbid` 정책 때문에 CronJob은 이후의 실행을 모두 건너뛰었습니다. Job을 삭제하면 됩니다. Pod만 삭제하면 Job이 같은 Pod를 다시 만듭니다.
find:
  - kubectl describe cronjob sales -n reports
  - kubectl logs -n reports -l app=sales
