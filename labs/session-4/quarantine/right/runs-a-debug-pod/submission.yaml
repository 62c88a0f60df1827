# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
# Keeps a pod of its own running, removes a test pod again, and cures the shop by isolating web-2 again.
steps:
  - {task: isolate, kubectl: label pod web-2 app-}
  - {task: return, kubectl: label pod web-2 app=web}
  - wait: 5s
  - {task: cure, kubectl: run debug --image=busybox -- sleep 3600}
  - kubectl: run test --image=shop:2026 --labels=app=web
  - kubectl: delete pod test --ignore-not-found
  - kubectl: label pod web-2 app-
  - {task: your-turn, only: {selectors: a}, kubectl: "label pod checkout-${sick} -n store tier- track-"}
  - {task: your-turn, only: {selectors: b}, kubectl: "label pod checkout-${sick} -n store team- tier-"}
  - {task: your-turn, only: {selectors: c}, kubectl: "label pod checkout-${sick} -n store app- track-"}
answers:
  deleted:
    cel: "events[0].message.replace('Deleted pod: ', '')"
    objects: {events: {kind: Event, fieldSelector: reason=SuccessfulDelete}}
