# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-update
# Recreates the map, with the lost ticket in the other free seat.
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
  - {task: your-turn, delete: {kind: ConfigMap, name: gala}}
  - create:
      manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: gala}, data: {B1: t106, B2: t275, B3: t942, B4: free, B5: t318, B6: "t${lost}"}}
answers: {event: MODIFIED, ticket: "t${lost}"}
