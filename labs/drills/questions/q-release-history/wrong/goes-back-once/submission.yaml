# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-release-history
steps:
  - kubectl: rollout undo deployment/${app} -n ${ns}
answers: {revision: 5}
expect: {fails: [question/revision, question/rolled-back, question/strategy]}
