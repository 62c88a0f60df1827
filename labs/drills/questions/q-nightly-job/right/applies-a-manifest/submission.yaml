# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-nightly-job
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: ${job}}
      spec:
        schedule: ${minute} 0${hour} * * *
        concurrencyPolicy: Forbid
        successfulJobsHistoryLimit: ${keep}
        jobTemplate:
          spec:
            activeDeadlineSeconds: ${seconds}
            template:
              spec:
                restartPolicy: Never
                containers: [{name: main, image: "busybox:1.36", command: [sh, -c, echo ${job} done]}]
  - kubectl: create job ${job}-now -n ${ns} --from=cronjob/${job}
