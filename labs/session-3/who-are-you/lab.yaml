# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: who-are-you, number: "3.3"}
title: {en: "Authentication, authorization and admission", ko: 인증→인가→어드미션}
minutes: 25
objectives:
  - en: You can give a person a certificate and a program a token, and say which identity the API server sees.
    ko: 사람에게는 인증서를, 프로그램에는 토큰을 발급하고, API 서버가 누구로 인식하는지 말할 수 있습니다.
  - en: You can grant exactly the permissions that somebody needs.
    ko: 필요한 권한만 정확히 줄 수 있습니다.
  - en: You can explain why a request can be rejected even though its sender has permission.
    ko: 권한이 있는데도 요청이 거부되는 이유를 설명할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
  # The controller manager signs the certificates. Its cleaner would delete Jane's request during a long break.
  controllerManager: {flags: {controllers: "*,-certificatesigningrequest-cleaner-controller"}}
submission: {allow: [create, apply, replace, patch, delete, scale, request, wait, fastForward, answer]}
setup:
  - create:
      manifest:
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: few-replicas}
        spec:
          matchConstraints:
            resourceRules:
              - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments]}
          validations:
            - {expression: object.spec.replicas <= 5, message: no more than 5 replicas}
tasks:
  - id: identify
    title: {en: Who are you?, ko: 누구인가?}
    hints:
      - afterFailed: certificate
        en: "`kubectl get csr` shows the state of the request: Pending, Approved or Issued. After `kubectl certificate approve jane`, the certificate is issued immediately."
        ko: "`kubectl get csr`로 요청이 어디까지 갔는지 볼 수 있습니다: Pending, Approved, Issued. `kubectl certificate approve jane`을 실행하면 바로 인증서가 나옵니다."
      - afterFailed: jane
        en: "Use Jane's certificate to ask who you are: `kubectl --user=jane auth whoami`. If you get an error about PEM data, jane.crt is empty because it was saved before the approval. Save it again."
        ko: "Jane의 인증서로 자신이 누구인지 물어보세요: `kubectl --user=jane auth whoami`. PEM 오류가 나오면 승인하기 전에 저장해서 jane.crt가 비어 있는 것입니다. 다시 저장하세요."
      - afterFailed: account
        en: "`kubectl create serviceaccount ci-bot`"
        ko: "`kubectl create serviceaccount ci-bot`"
      - afterFailed: robot
        en: "Add a token to your kubeconfig, and then use it to ask who you are: `kubectl --user=ci-bot auth whoami`"
        ko: "kubeconfig에 토큰을 넣은 다음, 그 토큰으로 자신이 누구인지 물어보세요: `kubectl --user=ci-bot auth whoami`"
      - afterFailed: stranger
        en: "The error message shows the user name in quotation marks."
        ko: "거부 메시지의 따옴표 안에 사용자 이름이 있습니다."
    checks:
      - id: certificate
        title: {en: Jane has a certificate, ko: Jane에게 인증서가 있다}
        points: 3
        cel:
          cel: "csr != null && has(csr.status.certificate) && csr.status.certificate != ''"
          objects: {csr: {kind: CertificateSigningRequest, name: jane}}
      - id: jane
        title: {en: The API server has recognized jane, ko: API 서버가 jane을 알아보았다}
        points: 1
        after: [certificate]
        requests: {by: jane}
      - id: account
        title: {en: The ci-bot service account exists, ko: 서비스 어카운트 ci-bot이 있다}
        points: 1
        resource: {of: {kind: ServiceAccount, name: ci-bot}}
      - id: robot
        title: {en: The API server has recognized ci-bot, ko: API 서버가 ci-bot을 알아보았다}
        points: 1
        after: [account]
        requests: {by: "system:serviceaccount:default:ci-bot"}
      - id: stranger
        title: {en: You know the user name of a client without credentials, ko: 자격 증명이 없는 사용자의 이름을 맞혔다}
        points: 1
        answer: {id: stranger, equals: "'system:anonymous'"}
  - id: authorize
    title: {en: "Are you allowed to?", ko: 해도 되는가?}
    hints:
      - afterFailed: deploys
        en: "A role alone has no effect. A role binding grants it to a user: `kubectl get rolebindings -o wide`"
        ko: "Role만으로는 아무 효과가 없습니다. RoleBinding이 있어야 누군가의 권한이 됩니다: `kubectl get rolebindings -o wide`"
      - afterFailed: deletes-nothing
        en: "Jane has too many permissions. `kubectl get role developer -o yaml` lists her verbs; `delete` and `*` must not be among them."
        ko: "Jane의 권한이 너무 많습니다. `kubectl get role developer -o yaml`에 verb 목록이 나옵니다. `delete`와 `*`가 없어야 합니다."
      - afterFailed: reads
        en: "A service account is not a user: `kubectl create rolebinding ci-bot-reads --role=reader --serviceaccount=default:ci-bot`. If this binding already exists, delete it first."
        ko: "서비스 어카운트는 사용자가 아닙니다: `kubectl create rolebinding ci-bot-reads --role=reader --serviceaccount=default:ci-bot`. 같은 이름의 바인딩이 이미 있다면 먼저 지우세요."
      - afterFailed: writes-nothing
        en: "ci-bot needs only `get` and `list`."
        ko: "ci-bot에게는 `get`과 `list`만 필요합니다."
    checks:
      - id: deploys
        title: {en: Jane may create Deployments, ko: Jane이 Deployment를 만들 수 있다}
        points: 2
        can: {as: jane, verb: create, resource: deployments.apps}
      - id: deletes-nothing
        title: {en: She may not delete them, ko: 지울 수는 없다}
        points: 2
        after: [deploys]
        can: {as: jane, verb: delete, resource: deployments.apps, is: false}
      - id: reads
        title: {en: ci-bot may list pods, ko: ci-bot이 Pod 목록을 볼 수 있다}
        points: 2
        can: {as: "system:serviceaccount:default:ci-bot", verb: list, resource: pods}
      - id: writes-nothing
        title: {en: It may not create them, ko: 만들 수는 없다}
        points: 1
        after: [reads]
        can: {as: "system:serviceaccount:default:ci-bot", verb: create, resource: pods, is: false}
  - id: admit
    title: {en: "Is the object acceptable?", ko: 받아도 되는가?}
    hints:
      - afterFailed: capped
        en: "Jane must request more than 5 replicas after the policy is bound. If `shop` already exists, choose another name."
        ko: "정책을 바인딩한 다음에 Jane이 레플리카를 5개보다 많이 요청해야 합니다. `shop`이 이미 있다면 다른 이름으로 만드세요."
      - afterFailed: refused
        en: "`kubectl get namespace vault --show-labels` must show pod-security.kubernetes.io/enforce=restricted. Then create an ordinary pod: `kubectl run web2 --image=nginx -n vault`"
        ko: "`kubectl get namespace vault --show-labels`에 pod-security.kubernetes.io/enforce=restricted가 나와야 합니다. 그런 다음 평범한 Pod를 만들어 보세요: `kubectl run web2 --image=nginx -n vault`"
      - afterFailed: hardened
        en: "Read the error message: each entry names a field and the value that it must have. The file safe.json sets all of them. If another pod named safe already exists, delete it first."
        ko: "오류 메시지를 읽어 보세요. 항목마다 필드와 그 값이 나옵니다. safe.json 파일에 모두 들어 있습니다. 이름이 safe인 다른 Pod가 이미 있다면 먼저 지우세요."
    checks:
      - id: capped
        title: {en: Jane's Deployment with too many replicas was rejected, ko: 레플리카가 너무 많은 Jane의 Deployment가 거부되었다}
        points: 2
        requests: {by: jane, verb: create, resource: deployments.apps, code: 422}
      - id: refused
        title: {en: An ordinary pod was rejected in vault, ko: vault에서 평범한 Pod가 거부되었다}
        points: 2
        requests: {verb: create, resource: pods, namespace: vault, code: 403}
      - id: hardened
        title: {en: A hardened pod was accepted, ko: 보안 설정을 갖춘 Pod는 받아들여졌다}
        points: 2
        after: [refused]
        # The pod may have been created before the namespace got its label.
        cel:
          cel: >-
            safe != null && !safe.spec.?hostNetwork.orValue(false) && !safe.spec.?hostPID.orValue(false)
            && !safe.spec.?volumes.orValue([]).exists(v, has(v.hostPath))
            && (safe.spec.containers + safe.spec.?initContainers.orValue([])).all(c,
            c.securityContext.allowPrivilegeEscalation == false && 'ALL' in c.securityContext.capabilities.drop
            && c.securityContext.?runAsNonRoot.or(safe.spec.securityContext.?runAsNonRoot).orValue(false)
            && c.securityContext.?seccompProfile.or(safe.spec.securityContext.?seccompProfile).orValue({'type': 'Unconfined'}).type != 'Unconfined')
          objects: {safe: {kind: Pod, name: safe, namespace: vault}}
