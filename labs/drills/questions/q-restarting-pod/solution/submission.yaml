# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-restarting-pod
steps:
  - kubectl: get pods -n ${ns}
  - kubectl: describe pod line-${pod} -n ${ns}
  - kubectl: logs line-${pod} -n ${ns} -c ${container} --previous
answers: {container: "${container}", code: "${code}", file: "${file}-${number}.conf"}
