# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-blocked-connection
steps:
  - kubectl: describe networkpolicies -n ${ns}
  - kubectl: label namespace ${other} zone=${zone}
  - kubectl: >-
      patch deployment caller -n ${other} -p '{"spec": {"template": {"metadata": {"labels": {"role": "${role}"}}}}}'
