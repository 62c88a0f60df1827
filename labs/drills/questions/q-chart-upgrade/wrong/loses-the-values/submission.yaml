# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-upgrade
steps:
  - node:
      name: controlplane
      command:
        - |
          helm upgrade ${first} nginx --repo https://charts.example.com -n ${ns} --set replicaCount=3
          helm upgrade ${second} guestbook --repo https://charts.example.com -n ${ns} --reuse-values --set redis.enabled=true
expect: {fails: [question/values, question/returned]}
