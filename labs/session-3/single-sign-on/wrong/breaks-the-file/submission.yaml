# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: single-sign-on
# Indents the RBAC entry wrongly, and later misspells a flag. Both times, the API server does not come back.
steps:
  - task: freeze
    node:
      name: master
      stdin: |
        sed -i '/type: RBAC/d' /etc/kubernetes/authorization-config.yaml
        echo '- {type: RBAC, name: rbac}' >> /etc/kubernetes/authorization-config.yaml
        crictl stop $(crictl ps -q --name kube-apiserver)
  - task: your-turn
    node: {name: master, command: [sed -i s/oidc-groups-claim/oidc-group-claim/ /etc/kubernetes/manifests/kube-apiserver.yaml]}
  - wait: 30s
expect: {fails: [sign-in/recognized, freeze/running, your-turn/running]}
