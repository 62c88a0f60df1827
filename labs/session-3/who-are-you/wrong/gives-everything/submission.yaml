# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: who-are-you
# Gives Jane and ci-bot every verb, because that always works.
steps:
  - at: 1s
    create:
      manifest:
        apiVersion: certificates.k8s.io/v1
        kind: CertificateSigningRequest
        metadata: {name: jane}
        spec:
          request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlISk1IRUNBUUF3RHpFTk1Bc0dBMVVFQXd3RWFtRnVaVEJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSApBMElBQkJ3aUdEWHVnZ2tsRVlMcVozNHJ0VjBLWFI1cE5lV2xHdHU3NWtCc0ZCWDJsK0sva2NYd0hTbktRQjRJCnNId3BncldITFdKK3RydENrR2Z2ZCtvMVMxU2dBREFLQmdncWhrak9QUVFEQWdOSUFEQkZBaUFlNEVwTGlRNTAKQUJTZ1VaUUVhWURrQzN4NmwvMHduSkpxcnQ0cW1UY0tMUUloQU44VlRuemlzeHdKM2hVanpKWkJ0UVVjcU1UVgpHWTdDZjJpQkRPQkl4SWM5Ci0tLS0tRU5EIENFUlRJRklDQVRFIFJFUVVFU1QtLS0tLQo=
          signerName: kubernetes.io/kube-apiserver-client
          usages: [client auth]
  - at: 2s
    request:
      method: PATCH
      path: /apis/certificates.k8s.io/v1/certificatesigningrequests/jane/approval
      type: merge
      body: {status: {conditions: [{type: Approved, status: "True", reason: KubectlApprove}]}}
  - {at: 3s, as: jane, request: {method: GET, path: /api/v1/namespaces/default/pods}}
  - {at: 4s, create: {manifest: {apiVersion: v1, kind: ServiceAccount, metadata: {name: ci-bot}}}}
  - {at: 5s, as: "system:serviceaccount:default:ci-bot", request: {method: GET, path: /api/v1/namespaces/default/pods}}
  - task: authorize
    at: 1s
    create:
      manifest:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata: {name: developer}
        rules: [{apiGroups: [apps], resources: [deployments], verbs: ["*"]}]
  - at: 2s
    create:
      manifest:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: RoleBinding
        metadata: {name: jane-develops}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: developer}
        subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: jane}]
  - at: 3s
    create:
      manifest:
        apiVersion: rbac.authorization.k8s.io/v1
        kind: Role
        metadata: {name: reader}
        rules: [{apiGroups: [""], resources: [pods], verbs: ["*"]}]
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
    as: jane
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
answers: {stranger: "system:anonymous"}
expect: {fails: [authorize/jane-only, authorize/bot-only, your-turn/patches, your-turn/admitted]}
