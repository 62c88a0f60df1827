# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
# Repeats the command of the first task. One Service still sends customers to the pod.
steps:
  - {task: isolate, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: sick}}}}}
  - {task: return, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: web}}}}}
  - wait: 5s
  - {task: cure, delete: {kind: Pod, name: web-2}}
  - task: your-turn
    kubectl: label pod checkout-${sick} -n store app=sick --overwrite
answers:
  deleted:
    cel: "events[0].message.replace('Deleted pod: ', '')"
    objects: {events: {kind: Event, fieldSelector: reason=SuccessfulDelete}}
expect: {fails: [your-turn/no-customers]}
