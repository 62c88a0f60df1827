# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: single-sign-on, number: "3.7"}
title: {en: Single sign-on, ko: 싱글 사인온}
minutes: 25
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
        points: 0
        after: [running]
        all:
          - canOnly: {as: sso-jane@example.com, groups: [sso-developers], rules: [{namespace: prod}]}
          - canOnly: {as: sso-seller@example.com, groups: [sso-sales]}
      - id: recognized
        points: 4
        after: [only-prod]
        exec: &login
          in: deployment/login-test -n company
          command: cat /tmp/login
          output: {contains: sso-jane@example.com sso-developers}
      - id: team
        points: 3
        after: [recognized]
        has:
          of: rolebindings -n prod
          fields: {roleRef: {kind: ClusterRole, name: edit}, subjects: [{kind: Group, name: sso-developers}]}
          count: {atLeast: 1}
  - id: freeze
    checks:
      - *running
      - id: granted
        points: 0
        after: [running]
        all:
          # Without the prefix in the user name, the result does not depend on the freeze.
          - can: {as: developer@example.com, groups: [sso-developers], verb: create, resource: deployments.apps, namespace: prod}
          - can: {as: a-stranger, verb: create, resource: secrets, is: false}
      - id: frozen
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
        points: 1
        after: [frozen]
        requests: {by: sso-jane@example.com, verb: create, namespace: prod, code: 403}
  - id: your-turn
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
    checks:
      - *running
      - id: recognized
        points: 4
        after: [running]
        exec: *login
      - id: outside
        points: 0
        unchanged:
          of: [roles -A, rolebindings -A, clusterroles, clusterrolebindings]
          except: [all -n staging, rolebindings -n prod .metadata.uid]
          nothingAdded: true
      - id: everybody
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
        points: 2
        after: [team]
        can: *frozen
