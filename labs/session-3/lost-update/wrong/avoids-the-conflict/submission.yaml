# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: lost-update
# Writes the final map at once, and guesses the type of the event.
steps:
  - {task: replace, patch: {kind: ConfigMap, name: seats, patch: {data: {A2: ann, A3: ben}}}}
answers: {event: MODIFIED}
expect: {fails: [patch/sold-twice, replace/refused, your-turn/ticket]}
