# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-custom-kinds
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: ops.example.com/v1beta2
      kind: ArchivePlan
      metadata: {name: ${name}}
      spec: {source: {claimName: samples}, retention: {maxAge: ${count}}}
answers: {namespace: "site-${paused}"}
expect: {fails: [question/retention]}
