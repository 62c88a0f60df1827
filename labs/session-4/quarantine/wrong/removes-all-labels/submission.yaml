# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: quarantine
# Hides the checkout pod from everything, including the monitoring.
steps:
  - {task: isolate, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: sick}}}}}
  - {task: return, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: web}}}}}
  - wait: 5s
  - {task: cure, delete: {kind: Pod, name: web-2}}
  - task: your-turn
    kubectl: label pod checkout-${sick} -n store app- team- tier- track-
answers:
  deleted:
    cel: "events[0].message.replace('Deleted pod: ', '')"
    objects: {events: {kind: Event, fieldSelector: reason=SuccessfulDelete}}
expect: {fails: [your-turn/monitored]}
