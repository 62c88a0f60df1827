# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: time-machine
# Finds the prices with a watch. Later deletes all ConfigMaps, and creates those of the old revision.
steps:
  - {task: bring-back, etcdRequest: {method: Watch, body: {key: /registry/configmaps/default/prices, revision: 1}}}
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
  - kubectl: -n cafe create configmap menu --from-literal=latte=${price}00
answers: {who: Kubernetes API server}
