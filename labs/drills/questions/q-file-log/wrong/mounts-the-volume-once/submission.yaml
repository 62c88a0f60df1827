# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-file-log
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl patch deployment ${app} -n ${ns} -p '
          spec:
            template:
              spec:
                volumes: [{name: logs, emptyDir: {}}]
                containers:
                - {name: ${name}, image: "busybox:1.36", command: [tail, -F, /logs/${file}.log], volumeMounts: [{name: logs, mountPath: /logs}]}'
expect: {fails: [question/streams]}
