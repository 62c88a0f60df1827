# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-update
# Mistypes a name, overwrites A2 after the conflict, and takes both back.
steps:
  - patch: {kind: ConfigMap, name: seats, patch: {data: {A1: ann}}}
  - patch: {kind: ConfigMap, name: seats, patch: {data: {A1: bne}}}
  - patch: {kind: ConfigMap, name: seats, patch: {data: {A1: ben}}}
  - {task: replace, patch: {kind: ConfigMap, name: seats, patch: {data: {A2: ann}}}}
  - request:
      method: PUT
      path: /api/v1/namespaces/default/configmaps/seats
      body: {apiVersion: v1, kind: ConfigMap, metadata: {name: seats, resourceVersion: stale}, data: {A1: ben, A2: ben, A3: free}}
  - patch: {kind: ConfigMap, name: seats, patch: {data: {A2: ben}}}
  - patch: {kind: ConfigMap, name: seats, patch: {data: {A2: ann, A3: ben}}}
  - {task: your-turn, patch: {kind: ConfigMap, name: gala, patch: {data: {B6: "t${lost}"}}}}
answers: {event: modified, ticket: "${lost}"}
