# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: single-sign-on
# Freezes reads as well. Later exempts the developers from the webhook, and allows whatever the webhook does not deny.
steps:
  - kubectl: create rolebinding developers -n prod --clusterrole=edit --group=sso-developers
  - task: freeze
    node:
      name: master
      stdin: |
        sed -i -e '/type: RBAC/d' -e '/verb in/d' /etc/kubernetes/authorization-config.yaml
        echo '  - {type: RBAC, name: rbac}' >> /etc/kubernetes/authorization-config.yaml
        crictl stop $(crictl ps -q --name kube-apiserver)
  - wait: 20s
  - task: your-turn
    node:
      name: master
      stdin: |
        sed -i "s/startsWith('sso-')/& \&\& !('sso-developers' in request.groups)/" /etc/kubernetes/authorization-config.yaml
        sed -i "s/, 'staging'//" /etc/kubernetes/authorization-config.yaml
        echo '  - {type: AlwaysAllow, name: alwaysallow}' >> /etc/kubernetes/authorization-config.yaml
        sed -i 's#--oidc-issuer-url=.*#--oidc-issuer-url=https://10.96.0.50#' /etc/kubernetes/manifests/kube-apiserver.yaml
        sed -i 's#--oidc-client-id=.*#--oidc-client-id=kubernetes#' /etc/kubernetes/manifests/kube-apiserver.yaml
        sed -i 's#--oidc-groups-claim=.*#--oidc-groups-claim=teams#' /etc/kubernetes/manifests/kube-apiserver.yaml
expect: {fails: [sign-in/recognized, freeze/bound, freeze/denied, your-turn/only-team, your-turn/only-staging, your-turn/frozen]}
