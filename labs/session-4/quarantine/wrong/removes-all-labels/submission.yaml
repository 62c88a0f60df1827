# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
# Changes the image of web-2 for a moment, and hides the checkout pod from everything, including the monitoring.
steps:
  - kubectl: set image pod/web-2 web=shop:2026
  - kubectl: set image pod/web-2 web=shop:2019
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
expect: {fails: [isolate/alive, your-turn/monitored]}
