# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-release-history}
title: {en: Release history, ko: 릴리스 이력}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [harbor, meadow, summit, canyon]}
  app: {choice: [catalog, checkout, search, billing]}
  last: {integer: [2, 4]}
  build: {integer: [200, 899]}
  surge: {integer: [2, 4]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27 --replicas=2
  - node:
      name: controlplane
      command:
        - |
          for revision in 2 3 4 5 6; do
            kubectl rollout status deployment/${app} -n ${ns}
            channel=beta
            if [ $revision -le ${last} ]; then channel=stable; fi
            kubectl set env deployment/${app} -n ${ns} CHANNEL=$channel BUILD=b$((${build} + 7 * (revision - ${last})))
          done
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: Release history, ko: 릴리스 이력}
    checks:
      - id: revision
        title: {en: The number of the revision, ko: 리비전 번호}
        points: 1
        answer: {form: {type: number}, equals: "int(${last})", penalty: 1}
      - id: rolled-back
        title: {en: The pods run that revision, ko: Pod가 그 리비전을 실행한다}
        points: 3
        runs: {of: "deployment/${app} -n ${ns}", pods: 2, image: "nginx:1.27", env: {CHANNEL: stable, BUILD: "b${build}"}}
      - id: strategy
        title: {en: Rolling updates have the required limits, ko: 롤링 업데이트에 요구한 한도가 적용된다}
        points: 2
        has:
          of: deployment/${app} -n ${ns}
          fields: {spec: {strategy: {rollingUpdate: {maxSurge: "${surge}", maxUnavailable: {$oneOf: [0, 0%]}}}}}
