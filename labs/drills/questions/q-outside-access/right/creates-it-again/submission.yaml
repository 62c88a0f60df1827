# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-outside-access
steps:
  - kubectl: delete service ${app} -n ${ns}
  - kubectl: create service nodeport ${app} -n ${ns} --tcp=8080:80 --node-port=${port}
  - node:
      name: controlplane
      command:
        - |
          kubectl patch service ${app} -n ${ns} -p '
            spec: {externalTrafficPolicy: Local, sessionAffinity: ClientIP, sessionAffinityConfig: {clientIP: {timeoutSeconds: ${seconds}}}}'
