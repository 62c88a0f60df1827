# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-static-pods}
title: {en: Static pods, ko: 정적 Pod}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  old: {choice: [beacon, relay, probe, sentry]}
  new: {choice: [status, uplink, console, gauge]}
  site: {choice: [busan, lisbon, denver, osaka]}
  folder: {choice: [/srv/pods, /srv/kubelet/local, /opt/node/manifests, /opt/static]}
  file: {integer: [10, 49]}
setup:
  - node:
      name: node01
      command:
        - |
          mkdir -p ${folder}
          cat > ${folder}/${file}-local.yaml <<EOF
          apiVersion: v1
          kind: Pod
          metadata: {name: ${old}}
          spec: {containers: [{name: main, image: "nginx:1.25"}]}
          EOF
          sed 's/name: ${old}/name: clock/' ${folder}/${file}-local.yaml > ${folder}/30-site.yaml
          sed -i 's#^staticPodPath:.*#staticPodPath: ${folder}#' /var/lib/kubelet/config.yaml
          systemctl restart kubelet
  - wait: 10s
tasks:
  - id: question
    title: {en: Static pods, ko: 정적 Pod}
    checks:
      - id: created
        title: {en: The new static pod runs, ko: 새 정적 Pod가 실행된다}
        points: 3
        runs: {of: "pod/${new}-node01", image: "nginx:1.27", fields: {metadata: {annotations: {kubernetes.io/config.source: file}}}}
      - id: labelled
        title: {en: It has the label, ko: 레이블이 있다}
        points: 1
        after: [created]
        has: {of: "pod/${new}-node01", fields: {metadata: {labels: {site: "${site}"}}}}
      - id: removed
        title: {en: "The old static pod is gone for good, and the other one runs", ko: 예전 정적 Pod는 완전히 없어졌고 다른 정적 Pod는 실행 중이다}
        points: 2
        all:
          - gone: pod/${old}-node01
          - runs: pod/clock-node01
          - exec: {in: node/node01, command: crictl pods, output: {excludes: "${old}-node01"}}
