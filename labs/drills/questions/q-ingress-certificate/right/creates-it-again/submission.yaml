# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-ingress-certificate
steps:
  - kubectl: delete ingress ${app} -n ${ns}
  - kubectl: create ingress ${app} -n ${ns} --rule='${host}.example.com/*=${app}:80,tls=${host}-tls'
  - node:
      name: controlplane
      command:
        - |
          cd /root/tls
          kubectl create secret generic ${host}-tls -n ${ns} --type=kubernetes.io/tls --from-file=tls.crt=${host}.crt --from-file=tls.key=${host}.key
