# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-app-settings
steps:
  - kubectl: create configmap settings -n ${ns} --from-literal=REGION=${region} --from-literal=TIMEOUT=${timeout}s
  - kubectl: create secret generic access -n ${ns} --from-literal=token=${token}
  - kubectl: set env deployment/${app} -n ${ns} --from=configmap/settings
  - node:
      name: controlplane
      command:
        - |
          kubectl patch deployment ${app} -n ${ns} -p '
            spec:
              template:
                spec:
                  volumes: [{name: key, secret: {secretName: access}}]
                  containers: [{name: nginx, volumeMounts: [{name: key, mountPath: /etc/${app}/api.key}]}]'
expect: {fails: [question/file]}
