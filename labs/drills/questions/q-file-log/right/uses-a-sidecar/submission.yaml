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
                containers: [{name: main, volumeMounts: [{name: logs, mountPath: /var/log}]}]
                initContainers:
                - name: ${name}
                  image: busybox:1.36
                  restartPolicy: Always
                  args: [sh, -c, "tail -n+1 -F /var/log/${app}/${file}.log"]
                  volumeMounts: [{name: logs, mountPath: /var/log, readOnly: true}]'
