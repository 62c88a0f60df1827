# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-inventory
steps:
  - node:
      name: controlplane
      command:
        - |
          helm list -A
          helm get values ${book} -n ${ns} --revision 1
          helm uninstall ${old} -n ${ns}
answers: {failed: "${failed}", room: "${room}"}
