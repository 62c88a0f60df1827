# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: tour}
title: {en: labkit in 60 seconds, ko: 60초 만에 보는 labkit}
minutes: 1
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
submission: {allow: [kubectl, wait]}
tasks:
  - id: run
    title: {en: Run pods, ko: Pod 실행하기}
    checks:
      - id: web
        title: {en: The pod web is running, ko: Pod web이 실행 중이다}
        points: 6
        cel: {cel: "web.status.phase == 'Running'", objects: {web: {kind: Pod, name: web}}}
      - id: shop
        title: {en: The Deployment shop has three pods, ko: Deployment shop의 Pod가 세 개다}
        points: 4
        cel: {cel: shop.status.readyReplicas == 3, objects: {shop: {kind: Deployment, name: shop}}}
        says:
          - {when: shop == null, en: There is no Deployment named shop., ko: 이름이 shop인 Deployment가 없습니다.}
          - en: The Deployment asks for ${shop.spec.replicas} pods.
            ko: Deployment가 요청한 Pod는 ${shop.spec.replicas}개입니다.
        hint:
          en: "`kubectl scale` changes the number of pods."
          ko: "Pod 수는 `kubectl scale`로 바꿉니다."
