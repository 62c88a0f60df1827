# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: run-to-completion
steps:
  - {task: once, kubectl: create job stocktake --image=cafe/stocktake}
  - task: many
    apply:
      manifest:
        apiVersion: batch/v1
        kind: Job
        metadata: {name: invoices}
        spec:
          completions: 6
          parallelism: 2
          template: {spec: {restartPolicy: Never, containers: [{name: main, image: cafe/invoice}]}}
  - task: fail
    apply:
      manifest:
        apiVersion: batch/v1
        kind: Job
        metadata: {name: export}
        spec:
          backoffLimit: 2
          template: {spec: {restartPolicy: Never, containers: [{name: main, image: cafe/export}]}}
  - {task: schedule, kubectl: "create cronjob backup --image=cafe/backup --schedule='* * * * *'"}
  - patch: {kind: CronJob, name: backup, patch: {spec: {schedule: 30 2 * * *, concurrencyPolicy: Forbid}}}
  - task: your-turn
    apply:
      manifest:
        - apiVersion: apps/v1
          kind: DaemonSet
          metadata: {name: sensor}
          spec:
            selector: {matchLabels: {app: sensor}}
            template: {metadata: {labels: {app: sensor}}, spec: {containers: [{name: main, image: cafe/sensor}]}}
        - apiVersion: apps/v1
          kind: StatefulSet
          metadata: {name: ledger}
          spec:
            replicas: "${copies}"
            selector: {matchLabels: {app: ledger}}
            template: {metadata: {labels: {app: ledger}}, spec: {containers: [{name: main, image: cafe/ledger}]}}
  - kubectl: "create cronjob report --image=cafe/report --schedule='0 ${hour} * * *'"
