# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
# Removes all labels, and lets the metrics Service select a new one.
steps:
  - {task: isolate, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: sick}}}}}
  - {task: return, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: web}}}}}
  - wait: 5s
  - {task: cure, delete: {kind: Pod, name: web-2}}
  - task: your-turn
    kubectl: patch replicaset checkout -n store -p '{"spec":{"template":{"metadata":{"labels":{"scrape":"always"}}}}}'
  - kubectl: label pods --all -n store scrape=always
  - kubectl: set selector service metrics -n store scrape=always
  - kubectl: label pod checkout-${sick} -n store app- team- tier- track-
answers:
  deleted:
    cel: "events[0].message.replace('Deleted pod: ', '')"
    objects: {events: {kind: Event, fieldSelector: reason=SuccessfulDelete}}
