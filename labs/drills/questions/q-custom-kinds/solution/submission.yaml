# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-custom-kinds
steps:
  - kubectl: get archiveplans -A -o custom-columns=NAMESPACE:.metadata.namespace,PAUSED:.spec.paused
  - kubectl: explain archiveplan.spec.retention
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: ops.example.com/v1beta2
      kind: ArchivePlan
      metadata: {name: ${name}}
      spec: {source: {claimName: samples}, retention: {${field}: ${count}}}
answers: {namespace: "site-${paused}"}
