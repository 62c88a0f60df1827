# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: fact-check-the-textbook
# Writes a manifest with its own labels and an explicit command.
steps:
  - {task: method, kubectl: create service clusterip shop --tcp=80}
  - task: your-turn
    apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: reports}
        spec:
          replicas: ${replicas}
          selector: {matchLabels: {team: data}}
          template:
            metadata: {labels: {team: data}}
            spec: {containers: [{name: main, image: "nginx:1.27", command: [nginx, -g, "daemon off;"]}]}
answers:
  stopped: the shell
  key: /coreos.com/network/config
  changes: twice
  path: /registry/services/specs/default/kubernetes
  build: ${build}
