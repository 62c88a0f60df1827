# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-warnings
steps:
  - kubectl: get events -n ${ns} --field-selector reason=Unhealthy
  - kubectl: get resourcequotas -n ${ns}
answers:
  pod: pod/feed-${pod}
  status: {cel: "{'b': 429, 'c': 503, 'd': 401, 'e': 500}['${path}']"}
  blocker: resourcequota/${quota}
