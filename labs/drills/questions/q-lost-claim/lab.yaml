# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-lost-claim}
title: {en: A deleted claim, ko: 삭제된 클레임}
minutes: 8
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [bakery, brewery, dairy, grocery]}
  app: {choice: [orders, recipes, stock, suppliers]}
  volume: {choice: [disk-1, disk-2, disk-3]}
  size: {integer: [2, 8]}
  entries: {integer: [1000, 9999]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: node01
      command:
        - |
          for volume in disk-1 disk-2 disk-3; do
            mkdir -p /srv/$volume
            echo 12 entries > /srv/$volume/index
          done
          echo ${entries} entries > /srv/${volume}/index
  - node:
      name: controlplane
      command:
        - |
          owner=staging
          for volume in 1 2 3; do
            namespace=${ns}
            if [ disk-$volume != ${volume} ]; then namespace=${ns}-$owner; owner=test; fi
            kubectl create -f - <<EOF
          apiVersion: v1
          kind: PersistentVolume
          metadata: {name: disk-$volume}
          spec:
            capacity: {storage: ${size}Gi}
            accessModes: [ReadWriteOnce]
            storageClassName: manual
            persistentVolumeReclaimPolicy: Retain
            hostPath: {path: /srv/disk-$volume}
            claimRef: {apiVersion: v1, kind: PersistentVolumeClaim, namespace: $namespace, name: ${app}-data, uid: 5d0c7a52-31be-4c1f-9a60-7e2f84b1c90$volume}
          EOF
          done
  - apply:
      namespace: ${ns}
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: "${app}"}
        spec:
          selector: {matchLabels: {app: "${app}"}}
          template:
            metadata: {labels: {app: "${app}"}}
            spec:
              volumes: [{name: data, persistentVolumeClaim: {claimName: "${app}-data"}}]
              containers: [{name: main, image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
  - wait: 3s
tasks:
  - id: question
    title: {en: A deleted claim, ko: 삭제된 클레임}
    puzzle: true
    checks:
      - id: bound
        title: {en: The claim exists again and is bound, ko: 클레임이 다시 생겼고 바인딩되었다}
        points: 2
        hide: wanted
        has: {of: "pvc/${app}-data -n ${ns}", fields: {status: {phase: Bound}}}
      - id: data
        title: {en: The application runs with its old data, ko: 애플리케이션이 예전 데이터로 실행된다}
        points: 3
        after: [bound]
        all:
          - hide: wanted
            runs: {of: "deployment/${app} -n ${ns}", mounts: {/data: "pvc/${app}-data -n ${ns}"}}
          - file: {in: "deployment/${app} -n ${ns}", path: /data/index, text: {equals: "${entries} entries"}}
      - id: others
        title: {en: The volumes of the other namespaces are still released, ko: 다른 네임스페이스의 볼륨은 여전히 Released 상태이다}
        points: 1
        after: [bound]
        has:
          of: pv
          count: 2
          fields: {spec: {claimRef: {namespace: {$contains: "${ns}-"}}}, status: {phase: Released}}
