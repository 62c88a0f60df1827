# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: fact-check-the-textbook
# Removes --replicas to silence the error.
steps:
  - {task: method, create: {manifest: {apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {ports: [{port: 80}]}}}}
  - {task: your-turn, kubectl: run reports --image=nginx}
answers:
  stopped: shell
  key: /coreos.com/network/config
  changes: 2
  path: /registry/services/specs/default/kubernetes
  build: ${build}
expect: {fails: [your-turn/deployed]}
