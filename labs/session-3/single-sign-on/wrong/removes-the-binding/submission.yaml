# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: single-sign-on
# Takes the role away instead of changing the order of the authorizers.
steps:
  - kubectl: create rolebinding developers -n prod --clusterrole=edit --group=sso-developers
  - node:
      name: master
      stdin: |
        sed -i 's#^    - kube-apiserver$#&\n    - --oidc-issuer-url=https://10.96.0.50\n    - --oidc-ca-file=/etc/kubernetes/pki/sso.crt\n    - --oidc-client-id=kubernetes\n    - --oidc-username-claim=email\n    - --oidc-username-prefix=sso-\n    - --oidc-groups-claim=teams\n    - --oidc-groups-prefix=sso-#' /etc/kubernetes/manifests/kube-apiserver.yaml
  - {task: freeze, kubectl: delete rolebinding developers -n prod}
  - at: 1s
    as: {user: sso-jane@example.com, groups: [sso-developers]}
    kubectl: create configmap second -n prod
expect: {fails: [freeze/granted, your-turn/recognized]}
