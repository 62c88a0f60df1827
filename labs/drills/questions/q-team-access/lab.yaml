# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-team-access}
title: {en: Access for a team, ko: 팀의 접근 권한}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
variants:
  ns: {choice: [storefront, fulfilment, loyalty, returns]}
  team: {choice: [support, on-call, night-shift, helpdesk]}
  resource: {choice: [configmaps, services, persistentvolumeclaims]}
  app: {choice: [worker, gateway, notifier]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27
  - kubectl: create deployment database -n ${ns} --image=redis:7
tasks:
  - id: question
    title: {en: Access for a team, ko: 팀의 접근 권한}
    checks:
      - id: reads
        title: {en: The group can read the two resources, ko: 그룹이 두 리소스를 읽을 수 있다}
        points: 2
        all:
          - can: {as: someone, groups: &team ["${team}"], verb: "get,list", resource: pods, namespace: "${ns}"}
          - can: {as: someone, groups: *team, verb: "get,list", resource: "${resource}", namespace: "${ns}"}
      - id: logs
        title: {en: It can read logs, ko: 로그를 읽을 수 있다}
        points: 1
        can: {as: someone, groups: *team, verb: get, resource: pods, subresource: log, namespace: "${ns}"}
      - id: patches
        title: {en: It can patch the Deployment, ko: Deployment를 패치할 수 있다}
        points: 1
        can: {as: someone, groups: *team, verb: "get,patch", resource: deployments.apps, name: "${app}", namespace: "${ns}"}
      - id: nothing-else
        title: {en: It has no other permissions, ko: 다른 권한은 없다}
        points: 2
        after: [reads]
        canOnly:
          as: someone
          groups: *team
          rules:
            - {verb: "get,list", resource: "pods,pods/log,${resource}", namespace: "${ns}"}
            - {verb: "get,patch", resource: deployments, name: "${app}", namespace: "${ns}"}
