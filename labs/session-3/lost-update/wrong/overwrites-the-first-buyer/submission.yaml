# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-update
# Frees A1 between its two sales, and answers the conflict by taking A2 away from Ann.
steps:
  - patch: {kind: ConfigMap, name: seats, patch: {data: {A1: ann}}}
  - patch: {kind: ConfigMap, name: seats, patch: {data: {A1: free}}}
  - patch: {kind: ConfigMap, name: seats, patch: {data: {A1: ben}}}
  - {task: replace, patch: {kind: ConfigMap, name: seats, patch: {data: {A2: ann}}}}
  - request:
      method: PUT
      path: /api/v1/namespaces/default/configmaps/seats
      body: {apiVersion: v1, kind: ConfigMap, metadata: {name: seats, resourceVersion: stale}, data: {A1: ben, A2: ben, A3: free}}
  - patch: {kind: ConfigMap, name: seats, patch: {data: {A2: ben, A3: ann}}}
answers: {event: MODIFIED}
expect: {fails: [patch/sold-twice, replace/seated, your-turn/ticket]}
