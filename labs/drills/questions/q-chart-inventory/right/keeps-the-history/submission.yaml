# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-inventory
steps:
  - node:
      name: controlplane
      command:
        - |
          helm list -A --failed
          helm get manifest ${book} -n ${ns} --revision 1 | grep Room
          helm uninstall ${old} -n ${ns} --keep-history
answers: {failed: "${failed}", room: "${room}"}
