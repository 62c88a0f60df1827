# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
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
                - {name: main, volumeMounts: [{name: logs, mountPath: /var/log/${app}}]}
                - {name: ${name}, image: "busybox:1.36", command: [tail, -F, /logs/${file}.log], volumeMounts: [{name: logs, mountPath: /logs}]}'
equivalent:
  - mutants: [rebuild.question]
    because:
      en: Creating the Deployment again is a right method.
      ko: Deployment를 다시 만드는 것도 올바른 방법입니다.
