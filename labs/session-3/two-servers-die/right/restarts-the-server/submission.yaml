# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: two-servers-die
# Orders too early and repeats the order. Starts the screen's server again before answering.
steps:
  - kubectl: create configmap margherita
  - fault: {id: first, kill: apiServer/0}
  - fault: {id: second, kill: apiServer/1}
  - kubectl: delete configmap margherita
  - kubectl: create configmap margherita
  - {task: continue, start: apiServer/0}
  - kubectl: create configmap funghi
  - fault: {id: third, kill: apiServer/2}
  - kubectl: delete configmap margherita
  - kubectl: create configmap salami
  - start: apiServer/2
  - wait: 5s
answers: {margherita: '"type":"DELETED"', cancelled: "configmap/order-${cancelled}", changed: "delivery/order-${changed}"}
