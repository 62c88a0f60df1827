# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-restarting-pod
steps:
  - kubectl: get pods -n ${ns} -o jsonpath={..lastState.terminated.exitCode}
  - node: {name: node01, command: ["grep -r fatal /var/log/pods"]}
answers: {container: "line-${pod}/${container}", code: "${code}", file: "./${file}-${number}.conf"}
