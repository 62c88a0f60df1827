# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-missing-pods
steps:
  - kubectl: get pods -A
  - only: {v1: [a, b]}
    node:
      name: controlplane
      command:
        - |
          kubectl logs ${component}-controlplane -n kube-system
          sed -i 's#--kubeconfig=/etc/kubernetes/pki/#--kubeconfig=/etc/kubernetes/#; s/--leader-election=/--leader-elect=/' /etc/kubernetes/manifests/${component}.yaml
  - only: {v1: c}
    node:
      name: controlplane
      command:
        - |
          mv /etc/kubernetes/${component}.yaml /etc/kubernetes/manifests/
answers: {component: "${component}"}
