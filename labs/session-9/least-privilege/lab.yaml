# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: least-privilege, number: "9.5"}
title: {en: Give an application only what it needs, ko: 애플리케이션에 꼭 필요한 것만 주기}
minutes: 25
picture: application
cluster:
  preset: basic
  nodes: {count: 1}
  images:
    cafe/till:
      user: 0
      logs: [opening the till]
      writes: [{path: /var/cache/till, error: "fatal: cannot write to /var/cache/till"}]
    cafe/receipts:
      user: 0
      logs: [printing receipts]
      needs: [{variables: [TOKEN], error: "fatal: the variable TOKEN is not set"}]
variants:
  password: {choice: [arabica, robusta, liberica, excelsa]}
  admission: {choice: [quota, maximum, capability]}
  start: {choice: [key, user]}
setup:
  - apply: {file: till.yaml}
  - kubectl: create secret generic supplier --from-literal=password=${password}
  - kubectl: rollout status deployment till
tasks:
  - id: secret
    checks:
      - id: stored
        points: 1
        has: {of: secret/payment, fields: {data: {key: bW9jaGEtNDcxMQ==}}}
      - id: mounted
        points: 3
        after: [stored]
        all:
          - runs: {of: deployment/till, image: cafe/till, uses: secret/payment}
          - file: {in: deployment/till, path: /etc/payment/key, text: {equals: mocha-4711}}
          - exec: {in: deployment/till, command: printenv PAYMENT_KEY, exitCode: 1}
      - id: password
        points: 1
        answer: {form: {type: text, shape: word}, equals: "'${password}'"}
  - id: user
    checks:
      - id: user
        points: 3
        all:
          - runs: {of: deployment/till, image: cafe/till, container: {command: null, args: null}}
          - exec: {in: deployment/till, command: id -u, output: {equals: "1000"}}
      - id: confined
        points: 3
        after: [user]
        all:
          - exec: {in: deployment/till, command: grep CapBnd /proc/1/status, output: {contains: "0000000000000000"}}
          - runs: {of: deployment/till, container: {securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true}}}
  - id: budget
    checks:
      - id: quota
        points: 1
        # In a quota, `memory` means the same as `requests.memory`.
        any:
          - has: {of: resourcequota/budget, fields: {spec: {hard: {requests.memory: 256Mi}, scopes: null, scopeSelector: null}}}
          - has: {of: resourcequota/budget, fields: {spec: {hard: {memory: 256Mi}, scopes: null, scopeSelector: null}}}
      - id: defaults
        points: 2
        has:
          of: limitranges
          fields: {spec: {limits: [{type: Container, defaultRequest: {memory: 64Mi}, default: {memory: 128Mi}}]}}
          count: {atLeast: 1}
      - id: report
        points: 1
        after: [quota, defaults]
        runs: {of: pod/report, image: nginx, container: {resources: {requests: {memory: 64Mi}, limits: {memory: 128Mi}}}}
  - id: your-turn
    setup:
      - apply: {file: receipts.yaml}
      # The annotation would show the manifest without the mistakes.
      - kubectl: annotate deployment receipts -n counter kubectl.kubernetes.io/last-applied-configuration-
      - {only: {admission: quota}, kubectl: "set resources deployment receipts -n counter --requests=memory=320Mi --limits=memory=320Mi"}
      - {only: {admission: maximum}, kubectl: "set resources deployment receipts -n counter --limits=memory=2Gi"}
      - only: {admission: capability}
        patch:
          kind: Deployment
          name: receipts
          namespace: counter
          patch: {spec: {template: {spec: {containers: [{name: receipts, securityContext: {capabilities: {add: [NET_RAW]}}}]}}}}
      - only: {start: key}
        patch:
          kind: Deployment
          name: receipts
          namespace: counter
          patch: {spec: {template: {spec: {containers: [{name: receipts, env: [{name: TOKEN, valueFrom: {secretKeyRef: {key: TOKEN}}}]}]}}}}
      - only: {start: user}
        patch: {kind: Deployment, name: receipts, namespace: counter, patch: {spec: {template: {spec: {securityContext: {runAsUser: null}}}}}}
      - kubectl: scale deployment receipts -n counter --replicas=2
      - wait: 3s
    mayChange: [deployment/receipts -n counter, secret/printer -n counter]
    checks:
      - id: admitted
        points: 3
        pods: {of: deployment/receipts -n counter, image: cafe/receipts, count: {atLeast: 2}}
      - id: runs
        points: 4
        after: [admitted]
        runs:
          of: deployment/receipts -n counter
          pods: 2
          uses: secret/printer
          env: {TOKEN: paper-0815}
          container: {command: null, args: null, resources: {requests: {memory: {$atLeast: 64Mi}}}}
