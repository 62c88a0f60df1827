# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: time-machine
# Undoes only the last change of each key. The migration changed the menu twice.
steps:
  - {task: bring-back, etcdctl: get --rev=12 /registry/configmaps/default/prices}
  - create:
      manifest:
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: prices}
        data: {coffee: "4500", tea: "4000", cake: "6000"}
  - {task: too-late, fastForward: 45m}
  - {task: your-turn, start: apiServer/0}
  - kubectl: -n cafe delete configmaps --all
  - kubectl: -n cafe create configmap hours --from-literal=closes=${closes}:30
  - kubectl: -n cafe create configmap menu --from-literal=latte=6100
answers: {who: apiServer}
expect: {fails: [your-turn/values]}
