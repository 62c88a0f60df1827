# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: fact-check-the-textbook
# Sends the POST to the lecture's read-only path, and believes that etcd rejected the first command.
steps: []
answers: {stopped: etcd, key: /coreos.com/network/config, changes: 2, path: /registry/services/specs/default/kubernetes}
expect: {fails: [shell/stopped, method/shop, your-turn/deployed, your-turn/build]}
