# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: write-it-down
# Corrects a mistyped key in the ConfigMap, but the Deployment still refers to it.
steps:
  - {task: write, kubectl: create configmap settings --from-literal=SPECAIL=lemonade}
  - kubectl: set env deployment menu --from=configmap/settings
  - patch: {kind: ConfigMap, name: settings, patch: {data: {SPECAIL: null, SPECIAL: lemonade}}}
  - kubectl: set env deployment menu --from=configmap/settings
answers: {image: "cafe/menu:2.3"}
expect: {fails: [write/used, change/served, your-turn/stored]}
