# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-new-user
steps:
  - kubectl: |
      apply -f -
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: ${user}, namespace: ${ns}}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
      subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: ${user}-${number}}]
  - node:
      name: controlplane
      command:
        - |
          cat > request.yaml <<EOF
          apiVersion: certificates.k8s.io/v1
          kind: CertificateSigningRequest
          metadata: {name: ${user}}
          spec:
            request: $(cat /root/${user}.csr | base64 | tr -d '\n')
            signerName: kubernetes.io/kube-apiserver-client
            usages: [digital signature, key encipherment, client auth]
            expirationSeconds: ${seconds}
          EOF
          kubectl apply -f request.yaml
          kubectl certificate approve ${user}
          sleep 2
          kubectl get csr ${user} -o yaml | awk '/ certificate:/ {print $2}' | base64 --decode | openssl x509 -out /root/${user}.crt
          kubectl delete csr ${user}
