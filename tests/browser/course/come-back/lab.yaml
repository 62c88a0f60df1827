apiVersion: labkit.dev/v1
kind: Lab
metadata: { name: come-back }
title: { en: A pod that comes back, ko: 돌아오는 Pod }
minutes: 5
cluster: { etcd: { members: 1 }, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: { count: 2 } }
tasks:
  - id: run
    checks:
      - id: running
        title: { en: A pod of web is running, ko: web의 Pod가 실행 중이다 }
        points: 1
        has: { of: { kind: Pod, labelSelector: app=web, fieldSelector: status.phase=Running }, count: { atLeast: 1 } }
      - id: returns
        title: { en: A deleted pod comes back, ko: 삭제한 Pod가 돌아온다 }
        points: 4
        after: [running]
        trial:
          does: { en: We deleted the pods of web., ko: web의 Pod를 삭제했습니다. }
          steps: [{ delete: { kind: Pod, labelSelector: app=web } }, { wait: 10s }]
          checks:
            - id: back
              title: { en: There is a new pod, ko: 새 Pod가 있다 }
              has: { of: { kind: Pod, labelSelector: app=web }, count: { atLeast: 1 } }
