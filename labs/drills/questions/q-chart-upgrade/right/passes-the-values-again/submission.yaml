# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-upgrade
steps:
  - node:
      name: controlplane
      command:
        - |
          helm get values ${first} -n ${ns} -o yaml | sed 's/replicaCount: 2/replicaCount: 3/' > first.yaml
          helm upgrade ${first} nginx --repo https://charts.example.com -n ${ns} -f first.yaml
          helm get values ${second} -n ${ns} --revision ${good} -o yaml > second.yaml
          helm upgrade ${second} guestbook --repo https://charts.example.com -n ${ns} -f second.yaml
