# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-agent
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: ${app}}
      spec:
        selector: {matchLabels: {app: ${app}}}
        template:
          metadata: {labels: {app: ${app}}}
          spec:
            tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}]
            volumes: [{name: logs, hostPath: {path: /var/log}}]
            containers:
              - name: agent
                image: busybox:1.36
                command: [sleep, infinity]
                volumeMounts: [{name: logs, mountPath: /host/${folder}, readOnly: true}]
