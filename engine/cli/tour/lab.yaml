# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: tour}
title: {en: labkit in 60 seconds, ko: 60초 만에 보는 labkit}
minutes: 1
cluster: basic
tasks:
  - id: run
    title: {en: Run pods, ko: Pod 실행하기}
    checks:
      - id: web
        points: 6
        runs: pod/web
      - id: shop
        points: 4
        runs: {of: deployment/shop, pods: 3}
        hint:
          en: "`kubectl scale` changes the number of pods."
          ko: "Pod 수는 `kubectl scale`로 바꿉니다."
