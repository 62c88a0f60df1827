# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-retire-an-application}
title: {en: Retiring an application, ko: 애플리케이션 정리}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  controllerManager: {flags: {enable-hostpath-provisioner: "true"}}
variants:
  ns: {choice: [pension, lending, leasing, savings]}
  app: {choice: [statements, contracts, claims-desk, advisor]}
  kept: {choice: [data-b, data-k, data-t]}
  other: {choice: [data-f, data-p, data-w]}
setup:
  - kubectl: create namespace ${ns}
  - apply:
      namespace: ${ns}
      manifest:
        - {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: standard}, provisioner: kubernetes.io/host-path}
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: "${kept}"}
          spec: &claim {storageClassName: standard, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: "${other}"}, spec: *claim}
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
                  - {name: second, persistentVolumeClaim: {claimName: "${kept}"}}
                containers:
                  - {name: main, image: "nginx:1.27", volumeMounts: [{name: second, mountPath: /records}, {name: first, mountPath: /cache}]}
  - kubectl: rollout status deployment/${app} -n ${ns}
  # The labels identify the volumes even without their claimRef.
  - node:
      name: controlplane
      command:
        - |
          for claim in ${kept} ${other}; do
            kubectl label pv $(kubectl get pvc $claim -n ${ns} -o jsonpath='{.spec.volumeName}') claim=$claim
          done
tasks:
  - id: question
    title: {en: Retiring an application, ko: 애플리케이션 정리}
    checks:
      - id: removed
        title: {en: The Deployment and its claims are gone, ko: Deployment와 클레임이 없어졌다}
        points: 2
        all:
          - gone: deployment/${app} -n ${ns}
          - gone: pvc/${kept} -n ${ns}
          - gone: pvc/${other} -n ${ns}
      - id: retained
        title: {en: The volume with the records remains, ko: 기록이 든 볼륨이 남아 있다}
        points: 3
        after: [removed]
        has:
          of: pv -l claim=${kept}
          fields: {metadata: {deletionTimestamp: null}, spec: {persistentVolumeReclaimPolicy: Retain}}
      - id: freed
        title: {en: The other volume is gone, ko: 다른 볼륨은 없어졌다}
        points: 1
        after: [removed]
        gone: pv -l claim=${other}
