# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: who-are-you, number: "3.3"}
title: {en: "Authentication, authorization and admission", ko: 인증→인가→어드미션}
minutes: 35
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
variants:
  authorization: {choice: [subject, group, role]}
  admission: {choice: [security, quota]}
submission:
  continues: ["13153780031720942562", "13104137392573107663"]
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
        en: "The request must be approved before a controller issues the certificate. `kubectl certificate --help` lists the subcommands."
        ko: "요청을 승인해야 컨트롤러가 인증서를 발급합니다. 하위 명령은 `kubectl certificate --help`에 나옵니다."
      - afterFailed: jane
        en: "Send a request with Jane's certificate: `--user` selects a user of your kubeconfig, whereas `--as` still sends your own certificate. If you get an error about PEM data, you saved the certificate before the approval. Save it again."
        ko: "Jane의 인증서로 요청을 보내세요. `--user`는 kubeconfig의 사용자를 고르지만, `--as`는 여전히 여러분의 인증서를 보냅니다. PEM 오류가 나오면 승인하기 전에 인증서를 저장한 것이니 다시 저장하세요."
      - afterFailed: account
        en: "`kubectl create --help` lists the kinds that you can create without a manifest."
        ko: "매니페스트 없이 만들 수 있는 종류는 `kubectl create --help`에 나옵니다."
      - afterFailed: robot
        en: "`kubectl config set-credentials --help` shows how to add a token to your kubeconfig. Then select that user with `--user`."
        ko: "kubeconfig에 토큰을 넣는 방법은 `kubectl config set-credentials --help`에 나옵니다. 그런 다음 `--user`로 그 사용자를 고르세요."
      - afterFailed: stranger
        en: "The error message shows the user name in quotation marks."
        ko: "거부 메시지의 따옴표 안에 사용자 이름이 있습니다."
    checks:
      - id: certificate
        title: {en: Jane has a certificate, ko: Jane에게 인증서가 있다}
        points: 3
        sometime: task
        has: {of: csr/jane, fields: {status: {certificate: {$not: null}}}}
      - id: jane
        title: {en: The API server has recognized jane, ko: API 서버가 jane을 알아보았다}
        points: 1
        after: [certificate]
        requests: {by: jane}
      - id: account
        points: 1
        sometime: task
        has: serviceaccount/ci-bot
      - id: robot
        title: {en: The API server has recognized ci-bot, ko: API 서버가 ci-bot을 알아보았다}
        points: 1
        after: [account]
        requests: {by: "system:serviceaccount:default:ci-bot"}
      - id: stranger
        title: {en: You know the user name of a client without credentials, ko: 자격 증명이 없는 사용자의 이름을 맞혔다}
        points: 1
        answer: {form: {type: text, shape: name}, equals: "'system:anonymous'"}
  - id: authorize
    title: {en: "Are you allowed to?", ko: 해도 되는가?}
    hints:
      - afterFailed: deploys
        en: "A role alone has no effect. A role binding grants it to a user: `kubectl get rolebindings -o wide`"
        ko: "Role만으로는 아무 효과가 없습니다. RoleBinding이 있어야 누군가의 권한이 됩니다: `kubectl get rolebindings -o wide`"
      - afterFailed: deletes-nothing
        en: "A group in her certificate can give her permissions, too. `kubectl --user=jane auth whoami` lists her groups."
        ko: "인증서에 적힌 그룹을 통해서도 권한이 생깁니다. Jane의 그룹은 `kubectl --user=jane auth whoami`에 나옵니다."
      - afterFailed: jane-only
        en: "`kubectl auth can-i --list --as=jane` lists her permissions. A ClusterRoleBinding applies to every namespace."
        ko: "Jane의 권한은 `kubectl auth can-i --list --as=jane`에 나옵니다. ClusterRoleBinding은 모든 네임스페이스에 적용됩니다."
      - afterFailed: reads
        en: "A binding names a service account differently from a user. See `kubectl create rolebinding --help`."
        ko: "바인딩에 서비스 어카운트를 적는 방법은 사용자와 다릅니다. `kubectl create rolebinding --help`를 보세요."
      - afterFailed: bot-only
        en: "ci-bot needs only `get` and `list` for pods. The built-in ClusterRole `view` covers many other resources."
        ko: "ci-bot에게는 Pod에 대한 `get`과 `list`만 필요합니다. 내장 ClusterRole `view`에는 다른 리소스도 많이 들어 있습니다."
    checks:
      - id: jane-only
        points: 0
        # The text of these versions did not list the permissions.
        waivedFor: &unlisted ["70867ed62b8e8e18", "3a6508a8cb59aed7"]
        canOnly: {as: jane, rules: [{verb: "create,get,list,watch", resource: deployments, namespace: default}]}
      - id: deploys
        points: 2
        after: [jane-only]
        can: {as: jane, verb: "create,get,list", resource: deployments.apps}
      - id: deletes-nothing
        points: 2
        after: [deploys]
        can: {as: jane, verb: delete, resource: deployments.apps, is: false}
      - id: bot-only
        points: 0
        waivedFor: *unlisted
        canOnly: {as: "system:serviceaccount:default:ci-bot", rules: [{verb: "get,list,watch", resource: pods, namespace: default}]}
      - id: alone
        title: &alone {en: No other account is bound, ko: 다른 계정은 바인딩되어 있지 않다}
        points: 0
        waivedFor: *unlisted
        has:
          of: rolebindings
          fields:
            subjects:
              $each: {$oneOf: [{name: jane}, {name: {$contains: ci-bot}}, {kind: Group, name: {$not: {$contains: "system:"}}}]}
      - id: reads
        points: 2
        after: [bot-only, alone]
        can: {as: "system:serviceaccount:default:ci-bot", verb: "get,list", resource: pods}
      - id: writes-nothing
        points: 1
        after: [reads]
        can: {as: "system:serviceaccount:default:ci-bot", verb: "create,update,patch,delete", resource: pods, is: false}
  - id: admit
    title: {en: "Is the object acceptable?", ko: 받아도 되는가?}
    hints:
      - afterFailed: capped
        en: "Request more than 5 replicas after the policy is bound. If `shop` already exists, choose another name."
        ko: "정책을 바인딩한 다음에 레플리카를 5개보다 많이 요청해야 합니다. `shop`이 이미 있다면 다른 이름으로 만드세요."
      - afterFailed: refused
        en: "As the administrator, create an ordinary nginx pod in vault after the namespace has its label. If a pod got in before that, choose another name."
        ko: "네임스페이스에 레이블을 붙인 다음 관리자로서 vault에 평범한 nginx Pod를 만들어 보세요. 그 전에 들어온 Pod가 있다면 다른 이름을 쓰세요."
      - afterFailed: hardened
        en: "Read the error message: each entry names a field and the value that it must have. If another pod named safe already exists, delete it first."
        ko: "오류 메시지를 읽어 보세요. 항목마다 필드와 그 값이 나옵니다. 이름이 safe인 다른 Pod가 이미 있다면 먼저 지우세요."
    checks:
      - id: bound
        title: {en: You bound the policy few-replicas, ko: 정책 few-replicas를 바인딩했다}
        points: 0
        sometime: task
        has:
          of: validatingadmissionpolicybindings
          fields: {spec: {policyName: few-replicas, validationActions: [Deny]}}
          count: {atLeast: 1}
      - id: capped
        title: {en: A Deployment with too many replicas was rejected, ko: 레플리카가 너무 많은 Deployment가 거부되었다}
        points: 2
        after: [bound]
        # No verb, because a server-side apply is a patch.
        requests: {resource: deployments.apps, code: 422}
      - id: refused
        title: {en: An ordinary pod was rejected in vault, ko: vault에서 평범한 Pod가 거부되었다}
        points: 2
        requests: {by: kubernetes-admin, resource: pods, namespace: vault, code: 403}
      - id: hardened
        title: {en: A hardened pod was accepted, ko: 보안 설정을 갖춘 Pod는 받아들여졌다}
        points: 2
        after: [refused]
        sometime: task
        of: pod/safe -n vault
        all:
          - has: {of: namespace/vault, fields: {metadata: {labels: {pod-security.kubernetes.io/enforce: restricted}}}}
          # The pod may have been created before the namespace got its label.
          - pods: {container: {securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}}
          - any:
              - pods: {container: &non-root {securityContext: {runAsNonRoot: true}}}
              - pods: {fields: {spec: *non-root}}
          - any:
              - pods: {container: &seccomp {securityContext: {seccompProfile: {type: {$oneOf: [RuntimeDefault, Localhost]}}}}}
              - pods: {fields: {spec: *seccomp}}
  - id: your-turn
    title: {en: "Your turn: unblock a release", ko: "직접 해 보기: 막힌 배포 풀기"}
    setup:
      - apply:
          namespace: billing
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: billing, labels: {pod-security.kubernetes.io/enforce: baseline}}}
            - {apiVersion: v1, kind: ServiceAccount, metadata: {name: release-bot}}
            - {apiVersion: v1, kind: ResourceQuota, metadata: {name: budget}, spec: {hard: {requests.memory: 1Gi}}}
      - kubectl: create role releaser -n billing --verb=get,patch --resource=deployments.apps
      - only: {authorization: subject}
        kubectl: create rolebinding releases -n billing --role=releaser --serviceaccount=default:release-bot
      - only: {authorization: role}
        kubectl: create rolebinding releases -n billing --clusterrole=releaser --serviceaccount=billing:release-bot
      - only: {authorization: group}
        kubectl: create rolebinding releases -n billing --role=releaser --serviceaccount=billing:release-bot
      - only: {authorization: group}
        patch: {kind: Role, name: releaser, namespace: billing, patch: {rules: [{apiGroups: [""], resources: [deployments], verbs: [get, patch]}]}}
      - wait: 2s
      - only: {admission: security}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: invoices, namespace: billing}
            spec:
              strategy: {type: Recreate}
              selector: {matchLabels: {app: invoices}}
              template:
                metadata: {labels: {app: invoices}}
                spec:
                  hostNetwork: true
                  containers: [{name: invoices, image: nginx, resources: {requests: {memory: 256Mi}}}]
      - only: {admission: quota}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: invoices, namespace: billing}
            spec:
              strategy: {type: Recreate}
              selector: {matchLabels: {app: invoices}}
              template:
                metadata: {labels: {app: invoices}}
                spec:
                  containers: [{name: invoices, image: nginx, resources: {requests: {memory: 256Gi}}}]
      - wait: 2s
    hints:
      - en: "Two different gates are closed. For each problem, ask who sends the rejected request, and where you can read the response."
        ko: "서로 다른 관문 두 개가 닫혀 있습니다. 문제마다 거부된 요청을 누가 보냈는지, 그 응답을 어디서 볼 수 있는지 생각해 보세요."
      - en: "Read the Deployment with `--as=system:serviceaccount:billing:release-bot`, and compare the error with the role and its binding. Pods are created by a controller, which reports its errors in `kubectl get events -n billing`."
        ko: "`--as=system:serviceaccount:billing:release-bot`으로 Deployment를 읽어 보고, 오류를 Role, RoleBinding과 비교하세요. Pod는 컨트롤러가 만들며, 그 오류는 `kubectl get events -n billing`에 나옵니다."
      - en: "Check the namespace of the binding's subject, the kind in its `roleRef`, and the role's `apiGroups`. To change a `roleRef`, recreate the binding. In the Deployment, correct the field that the FailedCreate event names."
        ko: "바인딩에 적힌 subject의 네임스페이스, `roleRef`의 kind, Role의 `apiGroups`를 확인하세요. `roleRef`를 바꾸려면 바인딩을 다시 만들어야 합니다. Deployment에서는 FailedCreate 이벤트에 나온 필드를 고치세요."
    explanation:
      en: "Both requests got a 403, from different gates. RBAC stores a role or binding that refers to nothing, so test each one with `kubectl auth can-i`. Admission rejected the pod and not the Deployment, so its error went to the ReplicaSet controller instead of to you."
      ko: "두 요청 모두 403을 받았지만 관문은 달랐습니다. RBAC는 없는 대상을 가리키는 Role이나 바인딩도 저장하므로 `kubectl auth can-i`로 확인해야 합니다. 어드미션이 거부한 것은 Deployment가 아니라 Pod여서, 오류는 여러분이 아닌 ReplicaSet 컨트롤러가 받았습니다."
    checks:
      - id: bot-only
        points: 0
        waivedFor: *unlisted
        canOnly:
          as: &bot system:serviceaccount:billing:release-bot
          rules: [{verb: "get,patch", resource: deployments, namespace: billing}]
      - id: alone
        title: *alone
        points: 0
        has: {of: rolebindings -n billing, fields: {subjects: {$each: {name: {$contains: release-bot}}}}}
      - id: patches
        points: 2
        after: [bot-only, alone]
        can: {as: *bot, verb: "get,patch", resource: deployments.apps, name: invoices, namespace: billing}
      - id: no-more
        points: 3
        after: [patches]
        can: {as: *bot, verb: "create,delete", resource: deployments.apps, namespace: billing, is: false}
      - id: nowhere-else
        title: {en: It may not patch Deployments in other namespaces, ko: 다른 네임스페이스의 Deployment는 patch할 수 없다}
        points: 2
        after: [patches]
        can: {as: *bot, verb: patch, resource: deployments.apps, is: false}
      - id: rules
        title: {en: The rules of the namespace are as strict as before, ko: 네임스페이스의 규칙이 완화되지 않았다}
        points: 0
        all:
          - has:
              of: namespace/billing
              fields:
                metadata:
                  labels:
                    pod-security.kubernetes.io/enforce: {$oneOf: [baseline, restricted]}
                    pod-security.kubernetes.io/enforce-version: {$oneOf: [null, latest, v1.34]}
          - has:
              of: resourcequotas -n billing
              fields: {spec: {hard: {requests.memory: {$atMost: 1Gi}}, scopes: null, scopeSelector: null}}
              count: {atLeast: 1}
      - id: admitted
        title: {en: The Deployment has a pod that follows these rules, ko: Deployment에 그 규칙을 지키는 Pod가 있다}
        points: 7
        after: [rules]
        of: deployment/invoices -n billing
        all:
          - pods: {count: {atLeast: 1}}
          - when: [replacePods]
            pods: {count: {atLeast: 1}}
