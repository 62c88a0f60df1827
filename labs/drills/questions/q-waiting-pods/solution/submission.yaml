# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-waiting-pods
steps:
  - kubectl: events -n ${ns}
  - kubectl: get pods -n ${ns} -o custom-columns=NAME:.metadata.name,SCHEDULER:.spec.schedulerName,SELECTOR:.spec.nodeSelector
  - kubectl: label node node01 ${key}=${value}
answers:
  large: report-${large}
  ignored: {cel: "'report-' + string((${large} + 2) % 4 + 1)"}
