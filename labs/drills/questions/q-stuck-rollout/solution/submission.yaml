# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-stuck-rollout
steps:
  - kubectl: events -n ${ns} --types=Warning
  - node:
      name: controlplane
      command:
        - |
          kubectl patch deployment ${app} -n ${ns} -p '
          spec:
            template:
              spec:
                containers:
                - name: api
                  env: [{name: RATE_LIMIT, valueFrom: {configMapKeyRef: {name: settings, key: rate-limit}}}]
                  readinessProbe: {httpGet: {path: /healthz, port: 8080}}'
equivalent:
  - mutants: [rebuild.question]
    because:
      en: Creating the Deployment again is a right method.
      ko: Deployment를 다시 만드는 것도 올바른 방법입니다.
