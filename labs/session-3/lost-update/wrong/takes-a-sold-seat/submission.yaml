# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-update
# Gives the lost ticket the seat of another customer.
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
  - {task: your-turn, patch: {kind: ConfigMap, name: gala, patch: {data: {B3: "t${lost}"}}}}
answers: {event: MODIFIED, ticket: "t${lost}"}
expect: {fails: [your-turn/seated]}
