# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: single-sign-on
steps:
  - kubectl: create rolebinding developers -n prod --clusterrole=edit --group=sso-developers
  - node:
      name: master
      stdin: |
        sed -i 's#^    - kube-apiserver$#&\n    - --oidc-issuer-url=https://10.96.0.50\n    - --oidc-ca-file=/etc/kubernetes/pki/sso.crt\n    - --oidc-client-id=kubernetes\n    - --oidc-username-claim=email\n    - --oidc-username-prefix=sso-\n    - --oidc-groups-claim=teams\n    - --oidc-groups-prefix=sso-#' /etc/kubernetes/manifests/kube-apiserver.yaml
  - task: freeze
    node:
      name: master
      stdin: |
        sed -i '/type: RBAC/d' /etc/kubernetes/authorization-config.yaml
        echo '  - {type: RBAC, name: rbac}' >> /etc/kubernetes/authorization-config.yaml
        crictl stop $(crictl ps -q --name kube-apiserver)
  - at: 20s
    as: {user: sso-jane@example.com, groups: [sso-developers]}
    kubectl: create configmap second -n prod
  - task: your-turn
    only: {access: prefix}
    kubectl: create rolebinding sso-developers -n staging --clusterrole=edit --group=sso-developers
  - only: {access: webhook}
    node:
      name: master
      stdin: |
        sed -i "s/, 'staging'//" /etc/kubernetes/authorization-config.yaml
  - node:
      name: master
      stdin: |
        sed -i 's#--oidc-issuer-url=.*#--oidc-issuer-url=https://10.96.0.50#' /etc/kubernetes/manifests/kube-apiserver.yaml
        sed -i 's#--oidc-client-id=.*#--oidc-client-id=kubernetes#' /etc/kubernetes/manifests/kube-apiserver.yaml
        sed -i 's#--oidc-groups-claim=.*#--oidc-groups-claim=teams#' /etc/kubernetes/manifests/kube-apiserver.yaml
