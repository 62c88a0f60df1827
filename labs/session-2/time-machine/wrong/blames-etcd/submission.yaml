# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: time-machine
# Believes that etcd deletes its history by itself.
steps:
  - {task: bring-back, etcdctl: get --rev=12 /registry/configmaps/default/prices}
  - create:
      manifest:
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: prices}
        data: {coffee: "4500", tea: "4000", cake: "6000"}
  - {task: too-late, fastForward: 45m}
answers: {who: etcd}
expect: {fails: [too-late/who, your-turn/started]}
