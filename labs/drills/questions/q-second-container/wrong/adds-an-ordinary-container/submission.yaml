# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-second-container
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl patch deployment ${app} -n ${ns} -p '
            spec:
              template:
                spec:
                  volumes: [{name: pages, emptyDir: {medium: Memory}}]
                  containers:
                    - name: ${helper}
                      image: busybox:1.36
                      command: [sh, -c, "mkdir -p /work; while true; do echo ${word} > /work/index.html; sleep 30; done"]
                      volumeMounts: [{name: pages, mountPath: /work}]
                    - {name: nginx, volumeMounts: [{name: pages, mountPath: /usr/share/nginx/html}]}'
expect: {fails: [question/first]}
