# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: the-first-pod, number: "1.1"}
title: {en: The first pod, ko: 첫 번째 Pod}
minutes: 15
cluster:
  preset: standard
  controlPlane: {}
variants:
  program: {choice: [kube-scheduler, kube-controller-manager]}
  folder: {choice: [old, backup, unused]}
tasks:
  - id: map
    checks:
      - id: everywhere
        points: 2
        answer:
          form: &programs {type: component, options: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kube-proxy]}
          equals: "'kube-proxy'"
          penalty: 1
          freeTries: 1
      - id: missing
        points: 3
        answer:
          form: *programs
          equals: "'kubelet'"
          penalty: 2
          freeTries: 1
      - id: range
        points: 2
        answer:
          form: {type: text, shape: cidr}
          equals: {cel: node.spec.podCIDR, objects: {node: node/worker2}}
          measuredWhen: "true"
          penalty: 1
          freeTries: 2
  - id: first
    checks:
      - id: files
        points: 3
        answer:
          form: {type: number}
          # The student may have added or removed a file.
          oneOf:
            cel: "[4, pods.filter(p, has(p.metadata.annotations) && 'kubernetes.io/config.mirror' in p.metadata.annotations).size()]"
            objects: {pods: pods -n kube-system}
          measuredWhen: "value[1] > value[0]"
          penalty: 2
          freeTries: 1
      - id: restarted
        points: 5
        eventually: 60s
        changed:
          of: pod/kube-apiserver-master -n kube-system
          to: {status: {containerStatuses: [{lastState: {terminated: {}}, state: {running: {}}}]}}
          through: component
        says: [{en: The kubelet has not reported a restart of the API server yet., ko: kubelet이 아직 API 서버의 재시작을 보고하지 않았습니다.}]
  - id: your-turn
    setup:
      - node: {name: master, command: ["mkdir -p /root/${folder}"]}
      - only: {program: kube-scheduler}
        node: {name: master, command: ["mv /etc/kubernetes/manifests/kube-scheduler.yaml /root/${folder}/ || true"]}
      - only: {program: kube-controller-manager}
        node: {name: master, command: ["mv /etc/kubernetes/manifests/kube-controller-manager.yaml /root/${folder}/ || true"]}
      - wait: 15s
      - apply: setup/storefront.yaml
    checks:
      - id: complete
        points: 5
        runs: {of: pods -n kube-system -l tier=control-plane, pods: 4, fields: {metadata: {ownerReferences: [{kind: Node}]}}}
      - id: serves
        points: 4
        after: [complete]
        runs: deployment/storefront
