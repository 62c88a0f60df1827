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
    explanation:
      en: "Use a Role and a RoleBinding whose subject is a group, not a user. Logs are the subresource `pods/log`, which `pods` does not include. The Deployment needs a rule of its own, in the API group `apps` and with `resourceNames`."
      ko: "Role을 만들고, 대상이 사용자가 아닌 그룹인 RoleBinding으로 연결합니다. 로그는 서브리소스 `pods/log`이며 `pods`에 포함되지 않습니다. Deployment에는 API 그룹이 `apps`이고 `resourceNames`가 있는 별도의 규칙이 필요합니다."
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
