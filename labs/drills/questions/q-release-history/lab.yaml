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
    explanation:
      en: "`kubectl rollout history --revision=N` shows the pod template of each revision, and `kubectl rollout undo --to-revision=${last}` returns to the right one. Without that flag, undo goes back only one revision. The limits are `maxSurge` and `maxUnavailable` in `spec.strategy.rollingUpdate`."
      ko: "`kubectl rollout history --revision=N`으로 각 리비전의 Pod 템플릿을 확인하고, `kubectl rollout undo --to-revision=${last}` 명령으로 되돌립니다. 이 플래그가 없으면 직전 리비전으로만 돌아갑니다. 한도는 `spec.strategy.rollingUpdate`의 `maxSurge`와 `maxUnavailable`입니다."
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
