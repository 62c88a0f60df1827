# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-volume-inventory
steps:
  - kubectl: get pv -o custom-columns=NAME:.metadata.name,CLAIM:.spec.claimRef.name,POLICY:.spec.persistentVolumeReclaimPolicy,MODES:.spec.accessModes
  - kubectl: get pods -n ${ns} -o custom-columns=NAME:.metadata.name,CLAIM:.spec.volumes[0].persistentVolumeClaim.claimName
answers: {pod: "${ns}/worker-${worker}", deleted: "pv/volume-${policy}", shared: "persistentvolume/volume-${spare}"}
