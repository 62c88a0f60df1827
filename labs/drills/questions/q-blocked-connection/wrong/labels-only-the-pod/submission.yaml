# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-blocked-connection
steps:
  - kubectl: label namespace ${other} zone=${zone}
  - kubectl: label pods -n ${other} -l app=caller role=${role}
expect: {fails: [question/lasts]}
