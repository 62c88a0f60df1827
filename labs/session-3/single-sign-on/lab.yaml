# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: single-sign-on, number: "3.7"}
title: {en: Single sign-on, ko: 싱글 사인온}
minutes: 25
objectives:
  - en: You can make the API server accept the tokens of an OpenID Connect provider, and grant access to its groups.
    ko: API 서버가 OpenID Connect 제공자의 토큰을 받아들이게 하고, 그 그룹에 권한을 줄 수 있습니다.
  - en: You can predict how the order of the authorizers changes a decision.
    ko: 인가 모듈의 순서에 따라 결정이 어떻게 달라지는지 예측할 수 있습니다.
  - en: You can tell whether authentication or authorization is keeping a user out.
    ko: 사용자를 막는 것이 인증인지 인가인지 구별할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer:
    flags:
      # The setup adds the webhook, which takes effect with the restart in the first task.
      authorization-config: |
        apiVersion: apiserver.config.k8s.io/v1
        kind: AuthorizationConfiguration
        authorizers: [{type: Node, name: node}, {type: RBAC, name: rbac}]
  # Without an election, the controller manager survives the restarts of the API server.
  controllerManager: {flags: {leader-elect: "false"}}
  controlPlane: {}
variants:
  login: {choice: [audience, issuer, claim]}
  access: {choice: [prefix, webhook]}
submission:
  continues: ["11018910580172374367"]
setup:
  - node: &files
      name: master
      # The certificate is self-signed, for 10.96.0.50, and valid until 2120.
      stdin: |
        certificate=LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJJRENCeHFBREFnRUNBZ0VCTUFvR0NDcUdTTTQ5QkFNQ01BNHhEREFLQmdOVkJBTU1BM056YnpBZ0Z3MHkKTURBeE1ERXdNREF3TURCYUdBOHlNVEl3TURFd01UQXdNREF3TUZvd0RqRU1NQW9HQTFVRUF3d0RjM052TUZrdwpFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRURFTHdoc0IxcTZPTUs2bGYyYU1KRnVySFlQWG1kbllFCjBoRjJmODBJSGRtQ0x3S1phb3NlMGIvajl5RHl5em5rZS9MbUxTYlEwT3BxOFlQVy9yOVhxNk1UTUJFd0R3WUQKVlIwUkJBZ3dCb2NFQ21BQU1qQUtCZ2dxaGtqT1BRUURBZ05KQURCR0FpRUFnVlNDUVcvSFFuTTZHaXlUTm1QMQpFZUJUd1NobkRja3N6eEJiR3hYbWhXa0NJUURNUnFGMEZlZHZnY3dPOTRYenVxaEcxWk5zRzlyVXN6VzRBNzhsCmtKYVh0dz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K
        echo $certificate | base64 -d > /etc/kubernetes/pki/sso.crt
        cat > /etc/kubernetes/pki/freeze.conf <<END
        apiVersion: v1
        kind: Config
        clusters: [{name: freeze, cluster: {server: "https://10.96.0.50:9443", certificate-authority-data: $certificate}}]
        users: [{name: api-server, user: {}}]
        contexts: [{name: freeze, context: {cluster: freeze, user: api-server}}]
        current-context: freeze
        END
        cat > /etc/kubernetes/authorization-config.yaml <<END
        apiVersion: apiserver.config.k8s.io/v1
        kind: AuthorizationConfiguration
        authorizers:
          - {type: Node, name: node}
          - {type: RBAC, name: rbac}
          - type: Webhook
            name: freeze
            webhook:
              connectionInfo: {type: KubeConfigFile, kubeConfigFile: /etc/kubernetes/pki/freeze.conf}
              timeout: 3s
              failurePolicy: Deny
              subjectAccessReviewVersion: v1
              matchConditionSubjectAccessReviewVersion: v1
              matchConditions:
                - expression: request.user.startsWith('sso-')
                - expression: has(request.resourceAttributes)
                - expression: request.resourceAttributes.namespace in ['prod']
                - expression: request.resourceAttributes.verb in ['create', 'update', 'patch', 'delete', 'deletecollection']
        END
  - apply: {file: company.yaml}
  - kubectl: create namespace prod
  - kubectl: rollout status deployment/sso -n company
  - kubectl: rollout status deployment/login-test -n company
tasks:
  - id: sign-in
    title: {en: Trust the company's login, ko: 회사 로그인 신뢰하기}
    hints:
      - afterFailed: recognized
        en: "The lab tries Jane's token every 15 seconds. To see the result at once, run `kubectl --user=jane auth whoami`."
        ko: "실습은 15초마다 Jane의 토큰을 시험합니다. 결과를 바로 보려면 `kubectl --user=jane auth whoami`를 실행하세요."
      - afterFailed: recognized
        en: "Each flag is one line below `- kube-apiserver`, with the same indentation. If the API server does not come back, find its container with `crictl ps -a` on master, and read `crictl logs`."
        ko: "플래그는 `- kube-apiserver` 아래에 같은 들여쓰기로 한 줄씩 적습니다. API 서버가 돌아오지 않으면 master에서 `crictl ps -a`로 컨테이너를 찾아 `crictl logs`를 읽으세요."
      - afterFailed: team
        en: "Bind the group and not the user, with the exact name that `auth whoami` prints."
        ko: "사용자가 아니라 그룹을 바인딩하세요. 이름은 `auth whoami`에 나온 그대로 써야 합니다."
    checks:
      - &running
        id: running
        title: {en: The API server answers, ko: API 서버가 응답한다}
        points: 0
        hint:
          en: If it is not back after 30 seconds, read its log with `crictl ps -a` and `crictl logs` on master.
          ko: 30초가 지나도 돌아오지 않으면 master에서 `crictl ps -a`와 `crictl logs`로 로그를 읽으세요.
        has: namespace/kube-system
      - id: only-prod
        title: {en: Nothing is granted to other employees or in other namespaces, ko: 다른 직원이나 다른 네임스페이스에 준 권한은 없다}
        points: 0
        after: [running]
        all:
          - canOnly: {as: sso-jane@example.com, groups: [sso-developers], rules: [{namespace: prod}]}
          - canOnly: {as: sso-seller@example.com, groups: [sso-sales]}
      - id: recognized
        title: &recognized {en: The API server recognizes Jane and her team, ko: API 서버가 Jane과 소속 팀을 알아본다}
        points: 4
        after: [only-prod]
        exec: &login
          in: deployment/login-test -n company
          command: cat /tmp/login
          output: {contains: sso-jane@example.com sso-developers}
      - id: team
        title: {en: Her team has the ClusterRole edit in prod, ko: Jane의 팀에 prod의 ClusterRole edit 권한이 있다}
        points: 3
        after: [recognized]
        has:
          of: rolebindings -n prod
          fields: {roleRef: {kind: ClusterRole, name: edit}, subjects: [{kind: Group, name: sso-developers}]}
          count: {atLeast: 1}
  - id: freeze
    title: {en: Enforce a change freeze, ko: 변경 동결 적용하기}
    hints:
      - afterFailed: frozen
        en: "After you edit the file, restart the API server. The webhook must still be asked about every change in prod."
        ko: "파일을 고친 뒤에는 API 서버를 재시작하세요. prod의 모든 변경은 여전히 웹훅에 묻도록 해야 합니다."
      - en: "The API server asks the authorizers in the order of the file. On master, `crictl ps` shows the ID of its container."
        ko: "API 서버는 파일에 적힌 순서대로 인가 모듈에 묻습니다. API 서버 컨테이너의 ID는 master에서 `crictl ps`로 볼 수 있습니다."
    checks:
      - *running
      - id: granted
        title: {en: "RBAC still applies, and the developers have their role", ko: RBAC가 계속 적용되고 개발자의 권한도 그대로다}
        points: 0
        after: [running]
        all:
          # Without the prefix in the user name, the result does not depend on the freeze.
          - can: {as: developer@example.com, groups: [sso-developers], verb: create, resource: deployments.apps, namespace: prod}
          - can: {as: a-stranger, verb: create, resource: secrets, is: false}
      - id: frozen
        title: &everybody {en: No employee may change prod, ko: 어떤 직원도 prod를 바꿀 수 없다}
        points: 4
        after: [granted]
        all:
          - can: &frozen {as: sso-developer@example.com, groups: [sso-developers], verb: "create,update,patch,delete", resource: deployments.apps, namespace: prod, is: false}
          # RBAC allows this group everything, so only the webhook can deny the request.
          - can: &seller {as: sso-seller@example.com, groups: [sso-sales, "kubeadm:cluster-admins"], verb: "create,update,patch,delete,deletecollection", resource: "*", namespace: prod, is: false}
      - id: bound
        points: 1
        after: [frozen]
        can: {as: sso-developer@example.com, groups: [sso-developers], verb: "get,list", resource: configmaps, namespace: prod}
      - id: denied
        title: {en: Jane's attempt to create an object in prod was rejected, ko: prod에 오브젝트를 만들려는 Jane의 요청이 거부되었다}
        points: 1
        after: [frozen]
        requests: {by: sso-jane@example.com, verb: create, namespace: prod, code: 403}
  - id: your-turn
    title: {en: "Your turn: let the developers back in", ko: "직접 해 보기: 개발자 다시 들여보내기"}
    setup:
      # Establishes the result of the earlier tasks, and then breaks it in two places. The student's flags are removed,
      # also where a value is an item of its own.
      - node: *files
      - node:
          name: master
          stdin: |
            sed -i '/type: RBAC/d' /etc/kubernetes/authorization-config.yaml
            echo '  - {type: RBAC, name: rbac}' >> /etc/kubernetes/authorization-config.yaml
            sed 's/--authentication-config/--oidc-config/' /etc/kubernetes/manifests/kube-apiserver.yaml |
              sed -e '/^ *- .\{0,1\}--oidc-[^=]*$/,/^ *- /d' -e '/--oidc-/d' -e 's#^    - kube-apiserver$#&\n    - --oidc-issuer-url=https://10.96.0.50\n    - --oidc-ca-file=/etc/kubernetes/pki/sso.crt\n    - --oidc-client-id=kubernetes\n    - --oidc-username-claim=email\n    - --oidc-username-prefix=sso-\n    - --oidc-groups-claim=teams\n    - --oidc-groups-prefix=sso-#' > /tmp/manifest
      - only: {access: webhook}
        node:
          name: master
          stdin: |
            sed -i "s/'prod'/'prod', 'staging'/" /etc/kubernetes/authorization-config.yaml
      - only: {login: audience}
        node: {name: master, command: [sed, -i, "s#client-id=kubernetes#client-id=dashboard#", /tmp/manifest]}
      - only: {login: issuer}
        node: {name: master, command: [sed, -i, "s#issuer-url=.*#&/#", /tmp/manifest]}
      - only: {login: claim}
        node: {name: master, command: [sed, -i, "s#groups-claim=teams#groups-claim=groups#", /tmp/manifest]}
      - node: {name: master, command: [mv, /tmp/manifest, /etc/kubernetes/manifests/kube-apiserver.yaml]}
      - wait: 30s
      - apply:
          manifest:
            - {apiVersion: v1, kind: Namespace, metadata: {name: prod}}
            - {apiVersion: v1, kind: Namespace, metadata: {name: staging}}
      - kubectl: delete rolebinding developers -n prod --ignore-not-found
      - kubectl: delete rolebinding developers -n staging --ignore-not-found
      - kubectl: create rolebinding developers -n prod --clusterrole=edit --group=sso-developers
      - only: {access: prefix}
        kubectl: create rolebinding developers -n staging --clusterrole=edit --group=developers
      - only: {access: webhook}
        kubectl: create rolebinding developers -n staging --clusterrole=edit --group=sso-developers
    hints:
      - en: "Take the gates in order. Who does the API server think Jane is? When that is right, try to create something as Jane, and read the error to its end."
        ko: "관문을 순서대로 확인하세요. API 서버는 Jane을 누구로 보나요? 그것이 맞다면 Jane으로 무언가를 만들어 보고 오류를 끝까지 읽으세요."
      - en: "Compare the claims of the token with the `--oidc-*` flags, character by character. A 403 that ends with `changes are frozen` comes from the webhook. Otherwise, no authorizer had an opinion."
        ko: "토큰의 클레임과 `--oidc-*` 플래그를 한 글자씩 비교하세요. 403 메시지 끝에 `changes are frozen`이 있으면 웹훅이 거부한 것이고, 없으면 어느 인가 모듈도 의견이 없었던 것입니다."
      - en: "One of the flags for the issuer, the client ID and the groups claim is wrong. In addition, either the binding in staging names the group without its prefix, or the webhook's `matchConditions` include staging. Restart the API server if you change them."
        ko: "issuer, client ID, 그룹 클레임 플래그 가운데 하나가 틀렸습니다. 또 staging의 바인딩에 그룹 접두사가 빠졌거나, 웹훅의 `matchConditions`에 staging이 들어 있습니다. 조건을 고쳤다면 API 서버를 재시작하세요."
    explanation:
      en: "A wrong issuer or client ID gives a 401, but a wrong groups claim signs the user in without the groups, which looks like a problem of RBAC. So run `kubectl auth whoami` first. A binding must use exactly the names that it prints, and no binding can override a denial by an earlier authorizer."
      ko: "issuer나 client ID가 틀리면 401이 나오지만, 그룹 클레임이 틀리면 그룹 없이 로그인되어 RBAC 문제처럼 보입니다. 그러니 `kubectl auth whoami`부터 실행하세요. 바인딩에는 거기 나온 이름을 그대로 써야 하고, 앞선 인가 모듈의 거부는 어떤 바인딩으로도 뒤집을 수 없습니다."
    checks:
      - *running
      - id: recognized
        title: *recognized
        points: 4
        after: [running]
        exec: *login
      - id: outside
        title: {en: The roles and bindings outside staging are unchanged, ko: staging 밖의 Role과 바인딩이 그대로다}
        points: 0
        unchanged:
          of: [roles -A, rolebindings -A, clusterroles, clusterrolebindings]
          except: [all -n staging, rolebindings -n prod .metadata.uid]
          nothingAdded: true
      - id: everybody
        title: *everybody
        points: 0
        after: [recognized]
        can: *seller
      - id: not-all
        points: 0
        after: [recognized]
        canOnly: {as: sso-seller@example.com, groups: [sso-sales]}
      - id: team
        points: 2
        after: [outside, everybody, not-all]
        can: {as: sso-developer@example.com, groups: [sso-developers], verb: create, resource: deployments.apps, namespace: staging}
      - id: only-team
        points: 1
        after: [team]
        can: {as: sso-sales@example.com, groups: [sso-sales], verb: create, resource: deployments.apps, namespace: staging, is: false}
      - id: only-staging
        points: 1
        after: [team]
        can: {as: sso-developer@example.com, groups: [sso-developers], verb: create, resource: deployments.apps, namespace: kube-system, is: false}
      - id: frozen
        title: {en: prod is still frozen, ko: prod는 여전히 동결 상태다}
        points: 2
        after: [team]
        can: *frozen
