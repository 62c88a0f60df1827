# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-default-class}
title: {en: The default StorageClass, ko: 기본 StorageClass}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  controllerManager: {flags: {enable-hostpath-provisioner: "true"}}
variants:
  ns: {choice: [archive, library, registry, vault]}
  old: {choice: [basic, general, legacy]}
  class: {choice: [durable, steady, lasting, guarded]}
  size: {integer: [2, 9]}
setup:
  - kubectl: create namespace ${ns}
  - apply:
      manifest:
        - {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: external}, provisioner: kubernetes.io/no-provisioner}
        - apiVersion: storage.k8s.io/v1
          kind: StorageClass
          metadata: {name: "${old}", annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
          provisioner: kubernetes.io/host-path
tasks:
  - id: question
    title: {en: The default StorageClass, ko: 기본 StorageClass}
    checks:
      - id: class
        title: {en: The class has the required provisioner and policies, ko: 클래스의 프로비저너와 정책이 맞다}
        points: 3
        has:
          of: storageclass/${class}
          fields: {provisioner: kubernetes.io/host-path, reclaimPolicy: Retain, volumeBindingMode: WaitForFirstConsumer}
      - id: default
        title: {en: "It is the only default class, and the others still exist", ko: 유일한 기본 클래스이며 다른 클래스도 남아 있다}
        points: 2
        all:
          - has: {of: "storageclass/${class}", fields: &default {metadata: {annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}}
          - has: {of: storageclasses, fields: *default, count: 1}
          - has: storageclass/${old}
          - has: storageclass/external
      - id: claim
        title: {en: The claim uses the new class, ko: 클레임이 새 클래스를 사용한다}
        points: 1
        has:
          of: pvc/documents -n ${ns}
          fields: {spec: {storageClassName: "${class}", accessModes: [ReadWriteOnce], resources: {requests: {storage: "${size}Gi"}}}}
