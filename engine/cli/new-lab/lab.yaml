@@SCHEMA:lab@@
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: @@NAME@@}
title: {en: "@@NAME@@: two replicas", ko: "@@NAME@@: 레플리카 두 개"}
minutes: 10
objectives:
  - en: You can say which component makes pods out of a Deployment.
    ko: Deployment에서 Pod를 만들어 내는 컴포넌트를 말할 수 있습니다.
# Only the components listed here are started.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 1}
# What a student's submission may do.
submission: {allow: [create, scale, wait, fastForward]}
tasks:
  - id: deploy                    # its text is in README.md and README.ko.md, at {{task deploy}}
    title: {en: Deploy it, ko: 배포하기}
    hints:
      - afterFailed: two-run
        en: "kubectl create deployment web --image=nginx --replicas=2, then labkit clock +10s"
        ko: "kubectl create deployment web --image=nginx --replicas=2 다음에 labkit clock +10s"
      - afterFailed: who-made-them
        en: "kubectl get replicasets -o yaml shows under managedFields who wrote it; so does labkit timeline --object deployment/web."
        ko: "kubectl get replicasets -o yaml의 managedFields에 누가 썼는지 나옵니다. labkit timeline --object deployment/web도 보여 줍니다."
    checks:
      - id: two-run
        title: {en: Two pods of the Deployment web are ready, ko: Deployment web의 Pod 두 개가 준비된다}
        points: 6
        eventually: 60s           # without this, the check runs once, at the end of the task
        resource:
          of: {kind: Deployment, name: web}
          object:
            spec: {replicas: 2, template: {spec: {containers: [{image: nginx}]}}}
            status: {readyReplicas: 2}
      - id: who-made-them
        title: {en: Which component wrote the ReplicaSet, ko: ReplicaSet을 쓴 컴포넌트}
        points: 4
        after: [two-run]          # skipped if that check failed
        answer:
          id: who-made-them
          form: {type: component}   # any spelling counts, and a typo costs nothing
          equals: "'controller-manager'"
          penalty: 1
          freeTries: 2
