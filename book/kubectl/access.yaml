title:
  en: Who may do what
  ko: 누가 무엇을 할 수 있는지
nodes: 1
rbac: true
rows:
- run: kubectl auth whoami
  out: |
    ATTRIBUTE  VALUE
    Username  kubernetes-admin
    Groups  [kubeadm:cluster-admins system:masters system:authenticated]
    Extra: authentication.kubernetes.io/credential-id  [X509SHA256=<id>]
- run: kubectl auth can-i create pods
  out: |
    yes
- run: kubectl auth can-i --list
  out: |
    Resources  Non-Resource URLs  Resource Names  Verbs
    *.*  []  []  [*]
                [*]  []  [*]
- run: kubectl auth can-i list pods --as ana
  code: 1
  out: |
    no
- run: kubectl get pods --as ana
  code: 1
  err: |
    Error from server (Forbidden): pods is forbidden: User "ana" cannot list resource "pods" in API group "" in the namespace "default"
- run: kubectl get nodes --as ana
  code: 1
  err: |
    Error from server (Forbidden): nodes is forbidden: User "ana" cannot list resource "nodes" in API group "" at the cluster scope
- run: kubectl get pod web --as ana -n team
  code: 1
  err: |
    Error from server (Forbidden): pods "web" is forbidden: User "ana" cannot get resource "pods" in API group "" in the namespace "team"
- run: kubectl auth reconcile -f rbac.yaml
  files:
    rbac.yaml: |
      apiVersion: rbac.authorization.k8s.io/v1
      kind: Role
      metadata: {name: reader, namespace: default}
      rules: [{apiGroups: [''], resources: [pods], verbs: [get, list]}]
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: readers, namespace: default}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
      subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: ana}]
  out: |
    role.rbac.authorization.k8s.io/reader reconciled
    rolebinding.rbac.authorization.k8s.io/readers reconciled
  err: "\treconciliation required create\n\tmissing rules added:\n\t\t{Verbs:[get list] APIGroups:[] Resources:[pods] ResourceNames:[] NonResourceURLs:[]}\n\treconciliation required create\n\tmissing subjects added:\n\t\t{Kind:User APIGroup:rbac.authorization.k8s.io Name:ana Namespace:}\n"
- run: kubectl auth reconcile -f rbac.yaml
  out: |
    role.rbac.authorization.k8s.io/reader reconciled
    rolebinding.rbac.authorization.k8s.io/readers reconciled
- run: kubectl auth can-i list pods --as ana
  out: |
    yes
- run: kubectl get pods --as ana
  err: |
    No resources found in default namespace.
- run: kubectl auth can-i delete pods --as ana --as-group dev
  code: 1
  out: |
    no
- run: kubectl auth can-i --list --as ana
  out: |
    Resources  Non-Resource URLs  Resource Names  Verbs
    selfsubjectreviews.authentication.k8s.io  []  []  [create]
    selfsubjectaccessreviews.authorization.k8s.io  []  []  [create]
    selfsubjectrulesreviews.authorization.k8s.io  []  []  [create]
    pods  []  []  [get list]
                                                    [/api/*]  []  [get]
                                                    [/api]  []  [get]
                                                    [/apis/*]  []  [get]
                                                    [/apis]  []  [get]
                                                    [/healthz]  []  [get]
                                                    [/healthz]  []  [get]
                                                    [/livez]  []  [get]
                                                    [/livez]  []  [get]
                                                    [/openapi/*]  []  [get]
                                                    [/openapi]  []  [get]
                                                    [/readyz]  []  [get]
                                                    [/readyz]  []  [get]
                                                    [/version/]  []  [get]
                                                    [/version/]  []  [get]
                                                    [/version]  []  [get]
                                                    [/version]  []  [get]
- run: kubectl auth whoami --as ana --as-group dev -o yaml
  out: |
    apiVersion: authentication.k8s.io/v1
    kind: SelfSubjectReview
    metadata:
      creationTimestamp: "<time>"
    status:
      userInfo:
        groups:
        - dev
        - system:authenticated
        username: ana
- run: kubectl auth can-i get /healthz --as ana
  out: |
    yes
- run: kubectl get clusterroles admin edit view cluster-admin
  out: |
    NAME  CREATED AT
    admin  <time>
    edit  <time>
    view  <time>
    cluster-admin  <time>
- run: kubectl describe clusterrolebinding cluster-admin
  out: |
    Name:  cluster-admin
    Labels:  kubernetes.io/bootstrapping=rbac-defaults
    Annotations:  rbac.authorization.kubernetes.io/autoupdate: true
    Role:
      Kind:  ClusterRole
      Name:  cluster-admin
    Subjects:
      Kind  Name  Namespace
      ----  ----  ---------
      Group  system:masters
- run: kubectl create clusterrolebinding deployers --clusterrole=edit --serviceaccount=default:robot
  out: |
    clusterrolebinding.rbac.authorization.k8s.io/deployers created
- run: kubectl create serviceaccount robot
  out: |
    serviceaccount/robot created
- before: sed '/client-certificate-data/d;/client-key-data/d' "$KUBECONFIG" > bare
  run: kubectl --kubeconfig bare --token=$(kubectl create token robot) auth whoami
  out: |
    ATTRIBUTE  VALUE
    Username  system:serviceaccount:default:robot
    UID  <uid>
    Groups  [system:serviceaccounts system:serviceaccounts:default system:authenticated]
    Extra: authentication.kubernetes.io/credential-id  [JTI=<id>]
- run: kubectl --kubeconfig bare --token=$(kubectl create token robot) auth can-i create deployments
  out: |
    yes
- run: kubectl --kubeconfig bare --token=$(kubectl create token robot) run web --image=nginx:1.27
  out: |
    pod/web created
- before: kubectl wait --for=condition=Ready pod/web --timeout=60s
  run: kubectl --kubeconfig bare --token=$(kubectl create token robot) get pods
  out: |
    NAME  READY  STATUS  RESTARTS  AGE
    web  1/1  Running  0  <age>
- run: kubectl --kubeconfig bare --token=$(kubectl create token robot) get nodes
  code: 1
  err: |
    Error from server (Forbidden): nodes is forbidden: User "system:serviceaccount:default:robot" cannot list resource "nodes" in API group "" at the cluster scope
- run: kubectl --kubeconfig bare --token=nonsense get pods
  code: 1
  err: |
    error: You must be logged in to the server (Unauthorized)
- run: kubectl auth can-i create roles --as system:serviceaccount:default:robot
  code: 1
  out: |
    no
- before: |
    openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout bo.key -subj /O=dev/CN=bo -out bo.csr
    for name in bo eve; do printf 'apiVersion: certificates.k8s.io/v1\nkind: CertificateSigningRequest\nmetadata: {name: %s}\nspec: {signerName: kubernetes.io/kube-apiserver-client, usages: [client auth], expirationSeconds: 3600, request: %s}\n---\n' $name $(base64 -w0 bo.csr); done > csr.yaml
  run: kubectl create -f csr.yaml
  out: |
    certificatesigningrequest.certificates.k8s.io/bo created
    certificatesigningrequest.certificates.k8s.io/eve created
- run: kubectl get csr
  out: |
    NAME  AGE  SIGNERNAME  REQUESTOR  REQUESTEDDURATION  CONDITION
    bo  <age>  kubernetes.io/kube-apiserver-client  kubernetes-admin  <age>  Pending
    eve  <age>  kubernetes.io/kube-apiserver-client  kubernetes-admin  <age>  Pending
- run: kubectl certificate approve bo
  out: |
    certificatesigningrequest.certificates.k8s.io/bo approved
- run: kubectl certificate deny eve
  out: |
    certificatesigningrequest.certificates.k8s.io/eve denied
- before: kubectl wait --for=jsonpath='{.status.certificate}' csr/bo --timeout=30s
  run: kubectl get csr
  out: |
    NAME  AGE  SIGNERNAME  REQUESTOR  REQUESTEDDURATION  CONDITION
    bo  <age>  kubernetes.io/kube-apiserver-client  kubernetes-admin  <age>  Approved,Issued
    eve  <age>  kubernetes.io/kube-apiserver-client  kubernetes-admin  <age>  Denied
- run: kubectl describe csr bo
  out: |
    Name:  bo
    Labels:  <none>
    Annotations:  <none>
    CreationTimestamp:  <date>
    Requesting User:  kubernetes-admin
    Signer:  kubernetes.io/kube-apiserver-client
    Requested Duration:  <age>
    Status:  Approved,Issued
    Subject:
             Common Name:  bo
             Serial Number:
             Organization:  dev
    Events:  <none>
- run: kubectl get csr bo -o jsonpath='{.status.certificate}' | base64 -d | openssl x509 -noout -subject -issuer -nameopt RFC2253
  out: |
    subject=CN=bo,O=dev
    issuer=CN=kubernetes
- before: kubectl get csr bo -o jsonpath='{.status.certificate}' | base64 -d > bo.crt
  run: kubectl --kubeconfig bare --client-certificate=bo.crt --client-key=bo.key auth whoami
  out: |
    ATTRIBUTE  VALUE
    Username  bo
    Groups  [dev system:authenticated]
    Extra: authentication.kubernetes.io/credential-id  [X509SHA256=<id>]
- run: kubectl certificate approve nope
  code: 1
  err: |
    Error from server (NotFound): certificatesigningrequests.certificates.k8s.io "nope" not found
