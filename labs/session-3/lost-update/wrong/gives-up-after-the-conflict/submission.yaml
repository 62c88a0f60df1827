# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-update
# Mistakes the conflict for a cluster failure. Ben never gets a seat.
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
answers: {event: MODIFIED}
expect: {fails: [replace/seated, your-turn/ticket]}
