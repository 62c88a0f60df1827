# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
# Changes web-2's image in place, and narrows the customers' Services instead of removing more labels.
steps:
  - {task: isolate, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: sick}}}}}
  - {task: return, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: web}}}}}
  - wait: 5s
  - {task: cure, kubectl: "set image pod/web-2 web=shop:2026"}
  - task: your-turn
    kubectl: set selector services web mobile -n store app=checkout,team=payments,tier=front,track=stable
  - {only: {selectors: a}, kubectl: "label pod checkout-${sick} -n store track-"}
  - {only: {selectors: b}, kubectl: "label pod checkout-${sick} -n store team-"}
  - {only: {selectors: c}, kubectl: "label pod checkout-${sick} -n store app-"}
answers:
  deleted:
    cel: "events[0].message.replace('Deleted pod: ', '')"
    objects: {events: {kind: Event, fieldSelector: reason=SuccessfulDelete}}
