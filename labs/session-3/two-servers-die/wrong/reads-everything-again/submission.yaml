# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: two-servers-die
# Believes that another API server can only report the current state. A cancelled order would never be reported.
steps:
  - {task: one-left, fault: {id: first, kill: apiServer/0}}
  - fault: {id: second, kill: apiServer/1}
  - create: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: margherita}}}
  - {task: continue, start: apiServer/0}
  - create: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: funghi}}}
  - fault: {id: third, kill: apiServer/2}
  - create: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: salami}}}
  - delete: {kind: ConfigMap, name: margherita}
answers: {margherita: nothing}
expect: {fails: [continue/margherita, your-turn/cancelled, your-turn/changed]}
