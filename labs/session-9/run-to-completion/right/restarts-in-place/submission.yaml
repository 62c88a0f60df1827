# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: run-to-completion
# Uses other labels, tags and restart policies, and writes the schedules in other ways.
steps:
  - {task: once, kubectl: "create job stocktake --image=cafe/stocktake:latest"}
  - task: many
    apply:
      manifest:
        apiVersion: batch/v1
        kind: Job
        metadata: {name: invoices}
        spec:
          completionMode: Indexed
          completions: 6
          parallelism: 2
          template: {spec: {restartPolicy: OnFailure, containers: [{name: invoice, image: cafe/invoice}]}}
  - task: fail
    apply:
      manifest:
        apiVersion: batch/v1
        kind: Job
        metadata: {name: export}
        spec:
          backoffLimit: 2
          activeDeadlineSeconds: 600
          template: {spec: {restartPolicy: Never, containers: [{name: export, image: cafe/export}]}}
  - {task: schedule, kubectl: "create cronjob backup --image=cafe/backup --schedule='30 02 * * *'"}
  - patch: {kind: CronJob, name: backup, patch: {spec: {concurrencyPolicy: Forbid, timeZone: Asia/Seoul}}}
  - {task: your-turn, kubectl: "create cronjob report --image=cafe/report --restart=Never --schedule='00 ${hour} */1 * *'"}
  - apply:
      manifest:
        - apiVersion: apps/v1
          kind: StatefulSet
          metadata: {name: ledger}
          spec:
            serviceName: ledger
            podManagementPolicy: Parallel
            replicas: "${copies}"
            selector: {matchLabels: {role: books}}
            template: {metadata: {labels: {role: books}}, spec: {containers: [{name: ledger, image: cafe/ledger}]}}
        - apiVersion: apps/v1
          kind: DaemonSet
          metadata: {name: sensor}
          spec:
            selector: {matchLabels: {role: heat}}
            template: {metadata: {labels: {role: heat}}, spec: {containers: [{name: sensor, image: cafe/sensor}]}}
