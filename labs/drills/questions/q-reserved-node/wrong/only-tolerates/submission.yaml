# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-reserved-node
steps:
  - kubectl: taint node ${node} team=${team}:NoSchedule
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27 --replicas=3
  - kubectl: >-
      patch deployment ${app} -n ${ns} -p '{"spec": {"template": {"spec": {"tolerations": [{"key": "team", "operator": "Exists"}]}}}}'
expect: {fails: [question/placed]}
