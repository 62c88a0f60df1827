# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-resource-use
steps:
  - kubectl: top pods -A -l team=${team} --sort-by=memory
  - kubectl: top pod etl -n ${ns} --containers
  - kubectl: top nodes
answers: {pod: "task-${pod}", container: "${container}", node: "${node}"}
