# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-more-space}
title: {en: More space, ko: 용량 늘리기}
minutes: 5
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  controllerManager: {flags: {enable-hostpath-provisioner: "true"}}
variants:
  ns: {choice: [clinic, campus, theater, garage]}
  app: {choice: [bookings, records, uploads, receipts]}
  class: {choice: [regular, everyday, common]}
  claim: {choice: [disk-b, disk-k, disk-t]}
  other: {choice: [disk-f, disk-p, disk-w]}
  size: {integer: [3, 9]}
setup:
  - kubectl: create namespace ${ns}
  - apply:
      namespace: ${ns}
      manifest:
        - {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: "${class}"}, provisioner: kubernetes.io/host-path}
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: "${claim}"}
          spec: &small {storageClassName: "${class}", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: "${other}"}, spec: *small}
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: "${app}"}
          spec:
            selector: {matchLabels: {app: "${app}"}}
            template:
              metadata: {labels: {app: "${app}"}}
              spec:
                volumes:
                  - {name: first, persistentVolumeClaim: {claimName: "${other}"}}
                  - {name: second, persistentVolumeClaim: {claimName: "${claim}"}}
                containers:
                  - {name: main, image: "nginx:1.27", volumeMounts: [{name: second, mountPath: /data}, {name: first, mountPath: /cache}]}
  - kubectl: rollout status deployment/${app} -n ${ns}
  - kubectl: exec deployment/${app} -n ${ns} -- sh -c 'echo 4 entries > /data/index'
tasks:
  - id: question
    title: {en: More space, ko: 용량 늘리기}
    checks:
      - id: same
        title: {en: The claim was not replaced, ko: 클레임을 새로 만들지 않았다}
        points: 0
        unchanged: {of: ["pvc/${claim} -n ${ns} .metadata.uid"]}
      - id: grown
        title: {en: The claim has the new capacity, ko: 클레임의 용량이 늘었다}
        points: 4
        after: [same]
        all:
          - has: {of: "pvc/${claim} -n ${ns}", fields: {status: &grown {capacity: {storage: "${size}Gi"}}}}
          - has: {of: pv, fields: {spec: *grown}, count: {atLeast: 1}}
      - id: kept
        title: {en: "The application runs with its data, and the other claim has its size", ko: 애플리케이션이 기존 데이터로 실행되고 다른 클레임의 크기는 그대로이다}
        points: 2
        after: [grown]
        all:
          - file: {in: "deployment/${app} -n ${ns}", path: /data/index, text: {equals: 4 entries}}
          - has: {of: "pvc/${other} -n ${ns}", fields: {metadata: {deletionTimestamp: null}, spec: {resources: {requests: {storage: 1Gi}}}}}
