# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
# Creates a pod for the shop by hand, and isolates every checkout pod instead of finding the faulty one.
steps:
  - {task: isolate, kubectl: label pod web-2 app=sick --overwrite}
  - {task: return, kubectl: label pod web-2 app=web --overwrite}
  - wait: 5s
  - {task: cure, kubectl: delete replicaset web --cascade=orphan}
  - kubectl: delete pod web-2
  - kubectl: run web-2 --image=shop:2026
  - kubectl: label pod web-2 app=web
  - {task: your-turn, only: {selectors: a}, kubectl: label pods --all -n store tier- track-}
  - {task: your-turn, only: {selectors: b}, kubectl: label pods --all -n store team- tier-}
  - {task: your-turn, only: {selectors: c}, kubectl: label pods --all -n store app- track-}
answers:
  deleted:
    cel: "events[0].message.replace('Deleted pod: ', '')"
    objects: {events: {kind: Event, fieldSelector: reason=SuccessfulDelete}}
expect: {fails: [cure/cured, your-turn/released]}
