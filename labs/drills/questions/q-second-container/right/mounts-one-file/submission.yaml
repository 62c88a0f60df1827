# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-second-container
steps:
  - kubectl: |
      replace -n ${ns} -f -
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ${app}, labels: {app: ${app}}}
      spec:
        selector: {matchLabels: {app: ${app}}}
        template:
          metadata: {labels: {app: ${app}}}
          spec:
            volumes: [{name: work, emptyDir: {medium: Memory}}]
            initContainers:
              - name: ${helper}
                image: busybox:1.36
                restartPolicy: Always
                command: [/bin/sh, -c]
                args: ["mkdir -p /work; while true; do echo ${word} > /work/index.html; sleep 30; done"]
                startupProbe: {exec: {command: [test, -f, /work/index.html]}, periodSeconds: 1}
                volumeMounts: [{name: work, mountPath: /work}]
            containers:
              - name: nginx
                image: nginx:1.27
                volumeMounts: [{name: work, mountPath: /usr/share/nginx/html/index.html, subPath: index.html, readOnly: true}]
