# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-member-names
steps:
  - kubectl: create service clusterip ${service} -n ${ns} --clusterip=None --tcp=6379
  - kubectl: set selector service ${service} -n ${ns} store=${app}
  - kubectl: >-
      patch service ${service} -n ${ns} -p '{"spec": {"publishNotReadyAddresses": true}}'
answers: {name: "${app}-${member}.${service}.${ns}.svc.cluster.local."}
