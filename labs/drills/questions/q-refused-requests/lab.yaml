# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-refused-requests}
title: {en: Requests that are refused, ko: 거부되는 요청}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
variants:
  ns: {choice: [tooling, platform, oversight, compliance]}
  other: {choice: [sales, legal, hiring, press]}
  app: {choice: [counter, auditor, surveyor, indexer]}
  account: {choice: [robot, collector, scanner, agent]}
  resource: {choice: [deployments.apps, statefulsets.apps, cronjobs.batch, ingresses.networking.k8s.io]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create namespace ${other}
  - kubectl: create serviceaccount ${account} -n ${ns}
  - kubectl: create serviceaccount ${app} -n ${ns}
  - kubectl: |
      create -n ${ns} -f -
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ${app}}
      spec:
        selector: {matchLabels: {app: ${app}}}
        template:
          metadata: {labels: {app: ${app}}}
          spec:
            serviceAccountName: ${account}
            containers:
              - {name: main, image: bitnami/kubectl, command: [sh, -c, "while true; do kubectl get ${resource} -n ${other}; sleep 20; done"]}
  - kubectl: rollout status deployment/${app} -n ${ns}
  - wait: 2s
tasks:
  - id: question
    title: {en: Requests that are refused, ko: 거부되는 요청}
    puzzle: true
    mayChange: []
    checks:
      - id: allowed
        title: {en: The application may make its request, ko: 애플리케이션의 요청이 허용된다}
        points: 3
        hide: wanted
        can: {as: &account "system:serviceaccount:${ns}:${account}", verb: list, resource: "${resource}", namespace: "${other}"}
      - id: minimal
        title: {en: It may do nothing else, ko: 그 밖의 권한은 없다}
        points: 3
        after: [allowed]
        hide: wanted
        canOnly: {as: *account, rules: [{verb: list, resource: "${resource}", namespace: "${other}"}]}
