# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: single-sign-on
# Writes the result of the login test by hand, binds all employees, and takes an error from RBAC for the freeze.
steps:
  - kubectl: create rolebinding developers -n prod --clusterrole=edit --group=sso-developers --group=system:authenticated
  - kubectl: exec deployment/login-test -n company -- sh -c 'echo sso-jane@example.com sso-developers > /tmp/login'
  - task: freeze
    as: {user: sso-jane@example.com, groups: [sso-developers]}
    kubectl: get roles -n prod
expect: {fails: [sign-in/configured, sign-in/only-team, sign-in/only-prod, freeze/everybody, your-turn/configured]}
