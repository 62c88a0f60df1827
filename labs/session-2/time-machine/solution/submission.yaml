# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: time-machine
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
  - patch: {kind: ConfigMap, name: menu, namespace: cafe, patch: {data: {latte: "${price}00"}}}
  - {only: {damage: deleted}, kubectl: "-n cafe create configmap hours --from-literal=closes=${closes}:30"}
  - only: {damage: replaced}
    patch: {kind: ConfigMap, name: hours, namespace: cafe, patch: {data: {closes: "${closes}:30"}}}
  - {only: {damage: added}, delete: {kind: ConfigMap, name: discount, namespace: cafe}}
answers: {who: apiServer}
