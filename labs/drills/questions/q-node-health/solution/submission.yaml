# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-health
steps:
  - node:
      name: controlplane
      command:
        - |
          ssh ${node} journalctl -u kubelet | tail -n 5
  - only: {v1: a}
    node:
      name: controlplane
      command:
        - |
          ssh ${node} sed -i s/cluster-ca.crt/ca.crt/ /var/lib/kubelet/config.yaml
  - only: {v1: b}
    node:
      name: controlplane
      command:
        - |
          ssh ${node} sed -i s/:6433/:6443/ /etc/kubernetes/kubelet.conf
  - only: {v1: c}
    node:
      name: controlplane
      command:
        - |
          ssh ${node} sed -i s/--max-pod=/--max-pods=/ /etc/default/kubelet
  - node: {name: controlplane, command: ["ssh ${node} systemctl restart kubelet"]}
  - kubectl: uncordon ${node}
equivalent:
  - mutants: [without-step-1]
    because:
      en: The command only reads the log.
      ko: 로그를 읽기만 하는 명령입니다.
