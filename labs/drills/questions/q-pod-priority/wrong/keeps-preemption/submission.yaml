# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-pod-priority
steps:
  - kubectl: create priorityclass ${class} --value=${value}
  - kubectl: >-
      patch deployment ${app} -n ${ns} -p '{"spec": {"template": {"spec": {"priorityClassName": "${class}"}}}}'
expect: {fails: [question/no-preemption]}
