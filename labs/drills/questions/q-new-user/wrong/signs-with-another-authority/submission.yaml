# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-new-user
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl create -f - <<EOF
          apiVersion: certificates.k8s.io/v1
          kind: CertificateSigningRequest
          metadata: {name: ${user}}
          spec:
            request: $(base64 -w0 /root/${user}.csr)
            signerName: kubernetes.io/kube-apiserver-client
            usages: [client auth]
            expirationSeconds: ${seconds}
          EOF
          kubectl certificate approve ${user}
          sleep 2
          kubectl get csr ${user} -o jsonpath='{.status.certificate}' | base64 -d > /root/${user}.crt
          openssl x509 -in /root/${user}.crt -noout -subject
          openssl req -x509 -new -key /root/${user}.key -subj /CN=kubernetes -out /root/ca.crt
          openssl x509 -req -in /root/${user}.csr -CA /root/ca.crt -CAkey /root/${user}.key -out /root/${user}.crt
  - kubectl: create rolebinding view -n ${ns} --clusterrole=view --user=${user}-${number}
expect: {fails: [question/saved, question/lifetime]}
