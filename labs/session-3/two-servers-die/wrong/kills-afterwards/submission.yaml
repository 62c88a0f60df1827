# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: two-servers-die
# Changes the orders first, and kills the servers afterwards.
steps:
  - fault: {id: first, kill: apiServer/0}
  - kubectl: create configmap margherita
  - fault: {id: second, kill: apiServer/1}
  - {task: continue, start: apiServer/0}
  - kubectl: create configmap funghi
  - kubectl: create configmap salami
  - kubectl: delete configmap margherita
  - fault: {id: third, kill: apiServer/2}
answers: {margherita: DELETED}
expect: {fails: [one-left/ordered, continue/salami, your-turn/cancelled, your-turn/changed]}
