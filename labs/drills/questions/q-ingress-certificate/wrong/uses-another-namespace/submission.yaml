# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-ingress-certificate
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl create secret tls ${host}-tls --cert=/root/tls/${host}.crt --key=/root/tls/${host}.key
  - kubectl: >-
      patch ingress ${app} -n ${ns} -p '{"spec": {"tls": [{"hosts": ["${host}.example.com"], "secretName": "${host}-tls"}]}}'
expect: {fails: [question/secret, question/https]}
