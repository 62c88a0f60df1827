# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-member-names
steps:
  - kubectl: create service clusterip ${app} -n ${ns} --clusterip=None --tcp=6379
  - kubectl: set selector service ${app} -n ${ns} store=${app}
answers: {name: "${app}-${member}.${app}.${ns}.svc.cluster.local"}
expect: {fails: [question/names, question/early, question/name]}
