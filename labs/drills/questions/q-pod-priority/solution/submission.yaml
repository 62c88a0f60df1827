# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-pod-priority
steps:
  - kubectl: get pod archiver -n ${ns} -o jsonpath={.spec.priority}
  - kubectl: create priorityclass ${class} --value=${value} --preemption-policy=Never
  - kubectl: >-
      patch deployment ${app} -n ${ns} -p '{"spec": {"template": {"spec": {"priorityClassName": "${class}"}}}}'
