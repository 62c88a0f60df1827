# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: time-machine
# Believes that only the last value before the deletion can be read.
steps:
  - {task: bring-back, etcdctl: get --rev=12 /registry/configmaps/default/prices}
  - create:
      manifest:
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: prices}
        data: {coffee: "45", tea: "4000", cake: "6000"}
  - {task: too-late, fastForward: 45m}
answers: {who: apiServer}
expect: {fails: [bring-back/restored, your-turn/started]}
