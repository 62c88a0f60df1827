# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-volume-inventory
steps:
  - kubectl: get pv
  - kubectl: describe pvc -n ${ns}
answers: {pod: "worker-${worker}", deleted: "volume-${policy}", shared: "volume-${spare}"}
