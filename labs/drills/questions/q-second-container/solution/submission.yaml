# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-second-container
steps:
  - kubectl: >-
      patch deployment ${app} -n ${ns} -p '{"spec": {"template": {"spec": {
      "volumes": [{"name": "pages", "emptyDir": {}}],
      "initContainers": [{"name": "${helper}", "image": "busybox:1.36", "restartPolicy": "Always",
      "command": ["sh", "-c", "mkdir -p /work; while true; do echo ${word} > /work/index.html; sleep 30; done"],
      "volumeMounts": [{"name": "pages", "mountPath": "/work"}]}],
      "containers": [{"name": "nginx",
      "volumeMounts": [{"name": "pages", "mountPath": "/usr/share/nginx/html"}]}]}}}}'
