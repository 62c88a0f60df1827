@@SCHEMA:lab@@
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: @@NAME@@}
title: {en: "@@NAME@@: two replicas", ko: "@@NAME@@: 레플리카 두 개"}
minutes: 10
cluster: basic                    # a control plane and two nodes; `standard` adds Services and DNS
tasks:
  - id: deploy                    # its text and its hints are in README.md and README.ko.md, at {{task deploy}}
    title: {en: Deploy it, ko: 배포하기}
    checks:
      - id: two-run               # labkit explains a failure
        title: {en: Two pods of web run, ko: web의 Pod 두 개가 실행 중}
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
