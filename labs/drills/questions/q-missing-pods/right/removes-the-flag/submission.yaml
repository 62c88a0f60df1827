# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-missing-pods
steps:
  - node:
      name: controlplane
      command:
        - |
          cd /etc/kubernetes
          mv manifests/${component}.yaml . || true
          sleep 20
          grep -v leader-election ${component}.yaml | sed 's#--kubeconfig=/etc/kubernetes/pki/#--kubeconfig=/etc/kubernetes/#' > manifests/repaired.yaml
answers: {component: "${component}"}
