# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-nightly-job
steps:
  - kubectl: create cronjob ${job} -n ${ns} --image=busybox:1.36 --schedule='${minute} ${hour} * * *' -- echo ${job} done
  - kubectl: >-
      patch cronjob ${job} -n ${ns} -p '{"spec": {"concurrencyPolicy": "Forbid", "successfulJobsHistoryLimit": ${keep},
      "jobTemplate": {"spec": {"activeDeadlineSeconds": ${seconds}}}}}'
  - kubectl: create job ${job}-now -n ${ns} --from=cronjob/${job}
