# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: ship-your-own-program
steps:
  - apply: {file: redis.yaml}
  - apply: {file: counter.yaml}
