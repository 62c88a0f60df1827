# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: quarantine
steps:
  - {task: isolate, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: sick}}}}}
  - {task: return, patch: {kind: Pod, name: web-2, patch: {metadata: {labels: {app: web}}}}}
  - wait: 5s
  - {task: cure, delete: {kind: Pod, name: web-2}}
  - task: your-turn
    only: {selectors: a}
    kubectl: label pod checkout-${sick} -n store tier- track-
  - task: your-turn
    only: {selectors: b}
    kubectl: label pod checkout-${sick} -n store team- tier-
  - task: your-turn
    only: {selectors: c}
    kubectl: label pod checkout-${sick} -n store app- track-
answers:
  deleted:
    cel: "events[0].message.replace('Deleted pod: ', '')"
    objects: {events: {kind: Event, fieldSelector: reason=SuccessfulDelete}}
equivalent:
  - mutants: [return/deleted]
    because:
      en: Submissions from before the question had a form may have the whole message.
      ko: 질문에 form이 없던 때의 제출물에는 메시지 전체가 있을 수 있습니다.
