# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-certificate-dates
steps:
  - node:
      name: controlplane
      command:
        - |
          kubeadm certs check-expiration
          kubeadm certs renew ${certificate}
answers: {certificate: "${certificate}", days: "${days}"}
