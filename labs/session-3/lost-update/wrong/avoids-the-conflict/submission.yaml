# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: lost-update
# Gets a conflict before anybody has bought A2, writes the final map at once, and guesses the type of the event.
steps:
  - task: replace
    request:
      method: PUT
      path: /api/v1/namespaces/default/configmaps/seats
      body: {apiVersion: v1, kind: ConfigMap, metadata: {name: seats, resourceVersion: stale}}
  - {at: 2s, patch: {kind: ConfigMap, name: seats, patch: {data: {A2: ann, A3: ben}}}}
answers: {event: MODIFIED}
expect: {fails: [patch/sold-twice, replace/beaten, your-turn/ticket]}
