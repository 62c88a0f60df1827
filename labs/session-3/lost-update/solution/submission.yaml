# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-update
steps:
  - {at: 1s, patch: {kind: ConfigMap, name: seats, patch: {data: {A1: ann}}}}
  - {at: 2s, patch: {kind: ConfigMap, name: seats, patch: {data: {A1: ben}}}}
  - task: replace
    at: 1s
    request:
      method: PUT
      path: /api/v1/namespaces/default/configmaps/seats
      body:
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: seats, resourceVersion: current}
        data: {A1: ben, A2: ann, A3: free}
  - at: 2s
    request:
      method: PUT
      path: /api/v1/namespaces/default/configmaps/seats
      body:
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: seats, resourceVersion: stale}
        data: {A1: ben, A2: ben, A3: free}
  - at: 3s
    request:
      method: PUT
      path: /api/v1/namespaces/default/configmaps/seats
      body:
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: seats, resourceVersion: current}
        data: {A1: ben, A2: ann, A3: ben}
  - {task: your-turn, patch: {kind: ConfigMap, name: gala, patch: {data: {B4: "t${lost}"}}}}
answers: {event: MODIFIED, ticket: "t${lost}"}
equivalent:
  - mutants: [without-step-3]
    because:
      en: The next copy is outdated anyway, and the last one has Ann's seat too.
      ko: 다음 사본은 어차피 오래된 버전이고, 마지막 사본에도 Ann의 좌석이 들어 있습니다.
