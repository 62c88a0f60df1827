# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: fact-check-the-textbook
# Believes that every scheduler restart changed the leader.
steps:
  - {task: method, create: {manifest: {apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {ports: [{port: 80}]}}}}
answers: {stopped: shell, key: /coreos.com/network/config, changes: 3, path: /registry/services/specs/default/kubernetes}
expect: {fails: [moved/changes, your-turn/deployed, your-turn/build]}
