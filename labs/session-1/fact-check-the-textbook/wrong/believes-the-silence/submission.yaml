# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: fact-check-the-textbook
# Assumes that the lecture's key is correct, because etcd reported no error.
steps:
  - {task: method, create: {manifest: {apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {ports: [{port: 80}]}}}}
answers: {stopped: shell, key: /coreos.com/network/config, changes: 2, path: /registry/services/default/kubernetes}
expect: {fails: [silence/path, your-turn/deployed, your-turn/build]}
