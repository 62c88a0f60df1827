# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-node-directory}
title: {en: A directory on a node, ko: 노드의 디렉터리}
minutes: 8
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [atlas, survey, terrain, compass]}
  name: {choice: [tiles, charts, routes, borders]}
  size: {integer: [2, 9]}
  edition: {integer: [1000, 9999]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: node01
      command:
        - |
          mkdir -p /srv/${name}
          echo 'edition ${edition}' > /srv/${name}/index.txt
tasks:
  - id: question
    title: {en: A directory on a node, ko: 노드의 디렉터리}
    checks:
      - id: volume
        title: {en: "The volume has the required directory, size, mode and class", ko: "볼륨의 디렉터리, 크기, 접근 모드, 클래스가 맞다"}
        points: 2
        has:
          of: pv/${name}
          fields:
            spec:
              capacity: {storage: "${size}Gi"}
              accessModes: [ReadWriteOnce]
              storageClassName: on-node
              local: {path: {$oneOf: ["/srv/${name}", "/srv/${name}/"]}}
      - id: bound
        title: {en: The claim is bound to the volume, ko: 클레임이 볼륨에 바인딩되었다}
        points: 2
        has: {of: "pvc/${name} -n ${ns}", fields: {spec: {volumeName: "${name}"}, status: {phase: Bound}}}
      - id: read
        title: {en: The pod reads the node's files through the claim, ko: Pod가 클레임으로 노드의 파일을 읽는다}
        points: 2
        all:
          - runs: {of: "pod/viewer -n ${ns}", image: "nginx:1.27", mounts: {/data: "pvc/${name} -n ${ns}"}}
          - file: {in: "pod/viewer -n ${ns}", path: /data/index.txt, text: {equals: "edition ${edition}"}}
