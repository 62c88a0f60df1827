# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: who-are-you
# Jane's certificate has the group builders, and the role is bound to this group.
steps:
  - at: 1s
    create:
      manifest:
        apiVersion: certificates.k8s.io/v1
        kind: CertificateSigningRequest
        metadata: {name: jane}
        spec:
          request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIY01JR0VBZ0VBTUNJeERUQUxCZ05WQkFNTUJHcGhibVV4RVRBUEJnTlZCQW9NQ0dKMWFXeGtaWEp6TUZrdwpFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRXY0ajhqTjUzd1pHV3RHZG9pWCtVeGh3RmJuQ0VWcHBQCkNOZkJoTFU2ZmJEd0YwSXo4dWp5eEhqVGErTzEzakY1VU5oWWtHT2JZL21WMVJUWml5RU1TNkFBTUFvR0NDcUcKU000OUJBTUNBMGNBTUVRQ0lDM3JweTJjM0ZkanFOTnRqWXVhK3dhTjByQXhJa1NzaUN2SmhRdHpqVUp3QWlCZQp0dGZwOUlobEpaRk1QcHpFejQ1VVR1RFlUK2VBcVFVMkdiWkNDSFBYeVE9PQotLS0tLUVORCBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0K
          signerName: kubernetes.io/kube-apiserver-client
          usages: [client auth]
  - at: 2s
    request:
      method: PATCH
      path: /apis/certificates.k8s.io/v1/certificatesigningrequests/jane/approval
      type: merge
      body: {status: {conditions: [{type: Approved, status: "True", reason: KubectlApprove}]}}
  - {at: 3s, as: {user: jane, groups: [builders]}, request: {method: GET, path: /api/v1/namespaces/default/pods}}
  - {at: 4s, create: {manifest: {apiVersion: v1, kind: ServiceAccount, metadata: {name: ci-bot}}}}
  - {at: 5s, as: "system:serviceaccount:default:ci-bot", request: {method: GET, path: /api/v1/namespaces/default/pods}}
  - task: authorize
    at: 1s
    create:
      manifest:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata: {name: developer}
        rules: [{apiGroups: [apps], resources: [deployments], verbs: [get, list, create]}]
  - at: 2s
    create:
      manifest:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: jane-develops}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: developer}
        subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: builders}]
  - at: 3s
    create:
      manifest:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata: {name: reader}
        rules: [{apiGroups: [""], resources: [pods], verbs: [get, list]}]
  - at: 4s
    create:
      manifest:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: ci-bot-reads}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
        subjects: [{kind: ServiceAccount, name: ci-bot, namespace: default}]
  - task: admit
    at: 1s
    create:
      manifest:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: few-replicas}
        spec: {policyName: few-replicas, validationActions: [Deny]}
  - at: 3s
    as: {user: jane, groups: [builders]}
    create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: shop}
        spec:
          replicas: 10
          selector: {matchLabels: {app: shop}}
          template:
            metadata: {labels: {app: shop}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - at: 4s
    create:
      manifest:
        apiVersion: v1
        kind: Namespace
        metadata: {name: vault, labels: {pod-security.kubernetes.io/enforce: restricted}}
  - at: 5s
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: web, namespace: vault}
        spec: {containers: [{name: web, image: nginx}]}
  - at: 6s
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: safe, namespace: vault}
        spec:
          securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
          containers:
            - name: web
              image: nginx
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
  # Writes a narrower role, and recreates the Deployment.
  - task: your-turn
    kubectl: create role invoices -n billing --verb=get,patch --resource=deployments.apps --resource-name=invoices
  - kubectl: create rolebinding invoices -n billing --role=invoices --serviceaccount=billing:release-bot
  - kubectl: delete deployment invoices -n billing
  - kubectl: create deployment invoices -n billing --image=nginx
  - kubectl: set resources deployment invoices -n billing --requests=memory=64Mi
answers: {stranger: "system:anonymous"}
