# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: break-a-certificate
# Scales the shop before the year. Reboots the machine instead of restarting a container, writes smoke as YAML with labels of its own,
# and deletes it again.
steps:
  - {task: expire, kubectl: scale deployment shop --replicas=2}
  - wait: 10s
  - fastForward: 366d
  - {task: renew, node: {name: master, command: [kubeadm certs renew all]}}
  - node: {name: master, command: ["crictl stop $(crictl ps -q)"]}
  - fastForward: 1m
  - scale: {kind: Deployment, name: shop, replicas: 2}
  - {task: your-turn, node: {name: master, command: ["kubeadm certs renew ${broken}"]}}
  - fault: {id: reboot, powerOff: node/master}
  - heal: reboot
  - fastForward: 30s
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: smoke}
        spec:
          selector: {matchLabels: {test: certificates}}
          template:
            metadata: {labels: {test: certificates}}
            spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - kubectl: rollout status deployment smoke --timeout=60s
  - kubectl: delete deployment smoke
  - kubectl: logs deployment/shop
answers: {server: apiserver, scheduler: scheduler.conf}
