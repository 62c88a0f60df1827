# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: find-it-by-name
steps:
  - {task: expose, kubectl: expose deployment menu --port=80}
  - {task: your-turn, kubectl: expose deployment orders -n counter --port=80}
answers: {soup: chef}
expect: {fails: [expose/reached, follow/three, namespaces/soup, your-turn/reached]}
