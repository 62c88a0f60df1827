# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: who-are-you, number: "3.3"}
title: {en: "Authentication, authorization and admission", ko: 인증→인가→어드미션}
minutes: 35
cluster:
  etcd: {members: 1}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
  # The controller manager signs the certificates. Its cleaner would delete Jane's request during a long break.
  controllerManager: {flags: {controllers: "*,-certificatesigningrequest-cleaner-controller"}}
variants:
  authorization: {choice: [subject, group, role]}
  admission: {choice: [security, quota]}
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
    checks:
      - id: certificate
        points: 3
        sometime: task
        has: {of: csr/jane, fields: {status: {certificate: {$not: null}}}}
      - id: jane
        points: 1
        after: [certificate]
        requests: {by: jane}
      - id: account
        points: 1
        sometime: task
        has: serviceaccount/ci-bot
      - id: robot
        points: 1
        after: [account]
        requests: {by: "system:serviceaccount:default:ci-bot"}
      - id: stranger
        points: 1
        answer: {form: {type: text, shape: name}, equals: "'system:anonymous'"}
  - id: authorize
    checks:
      - id: jane-only
        points: 0
        # Waived in lab.lock for the versions whose text did not list the permissions.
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
        canOnly: {as: "system:serviceaccount:default:ci-bot", rules: [{verb: "get,list,watch", resource: pods, namespace: default}]}
      - id: alone
        points: 0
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
    deletes: [pod/safe -n vault]
    checks:
      - id: bound
        points: 0
        sometime: task
        has:
          of: validatingadmissionpolicybindings
          fields: {spec: {policyName: few-replicas, validationActions: [Deny]}}
          count: {atLeast: 1}
      - id: capped
        points: 2
        after: [bound]
        # No verb, because a server-side apply is a patch.
        requests: {resource: deployments.apps, code: 422}
      - id: refused
        points: 2
        requests: {by: kubernetes-admin, resource: pods, namespace: vault, code: 403}
      - id: hardened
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
        apply: setup/invoices-security.yaml
      - only: {admission: quota}
        apply: setup/invoices-quota.yaml
      - wait: 2s
    checks:
      - id: bot-only
        points: 0
        canOnly:
          as: &bot system:serviceaccount:billing:release-bot
          rules: [{verb: "get,patch", resource: deployments, namespace: billing}]
      - id: alone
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
        points: 2
        after: [patches]
        can: {as: *bot, verb: patch, resource: deployments.apps, is: false}
      - id: rules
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
        points: 7
        after: [rules]
        of: deployment/invoices -n billing
        all:
          - pods: {count: {atLeast: 1}}
          - when: [replacePods]
            pods: {count: {atLeast: 1}}
