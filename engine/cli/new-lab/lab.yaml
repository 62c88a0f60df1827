@@SCHEMA:lab@@
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: @@NAME@@}
title: {en: "@@NAME@@: two replicas", ko: "@@NAME@@: 레플리카 두 개"}
minutes: 10
objectives:
  - en: You can say which component makes pods out of a Deployment.
    ko: Deployment에서 Pod를 만들어 내는 컴포넌트를 말할 수 있습니다.
cluster: basic                    # a control plane and two nodes; `standard` adds Services and DNS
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
      - id: two-run               # labkit writes the title, and explains a failure
        points: 6
        runs: {of: deployment/web, image: nginx, pods: 2}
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
