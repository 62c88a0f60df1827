# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-update
# Believes that a watch reports a changed object as a new one.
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
answers: {event: ADDED}
expect: {fails: [replace/event, your-turn/ticket]}
