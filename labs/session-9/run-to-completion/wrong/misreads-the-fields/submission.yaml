# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: run-to-completion
# Prints all invoices at once, counts attempts instead of retries, mistypes the schedule, and replaces running backups.
steps:
  - task: many
    apply:
      manifest:
        apiVersion: batch/v1
        kind: Job
        metadata: {name: invoices}
        spec:
          completions: 6
          parallelism: 6
          template: {spec: {restartPolicy: Never, containers: [{name: main, image: cafe/invoice}]}}
  - task: fail
    apply:
      manifest:
        apiVersion: batch/v1
        kind: Job
        metadata: {name: export}
        spec:
          backoffLimit: 3
          template: {spec: {restartPolicy: Never, containers: [{name: main, image: cafe/export}]}}
  - {task: schedule, kubectl: "create cronjob backup --image=cafe/backup --schedule='2 3 * * *'"}
  - patch: {kind: CronJob, name: backup, patch: {spec: {concurrencyPolicy: Replace}}}
expect:
  fails: [once/done, many/two, fail/three, schedule/nightly, schedule/alone, your-turn/sensor, your-turn/ledger, your-turn/report]
