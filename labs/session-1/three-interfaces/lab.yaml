# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: three-interfaces, number: "1.7"}
title: {en: "Three interfaces: CRI, CNI and CSI", ko: "세 가지 인터페이스: CRI, CNI, CSI"}
minutes: 20
cluster:
  preset: basic
  nodes: {count: 2, plugins: [cri, cni, csi]}
variants:
  first: {choice: [cri, cni, csi]}
  second: {choice: [cri, cni, csi]}
hidesFaults: true
submission: {}
setup:
  - apply: {file: deployments.yaml}
  - wait: 5s
tasks:
  - id: calls
    checks:
      - id: runs
        points: 2
        eventually: 30s
        changed: {of: pods -l app=notes, to: {spec: {volumes: [{csi: {}}]}, status: {phase: Running}}}
      - id: order
        points: 4
        after: [runs]
        answer:
          form: {type: list, of: choice, options: [ADD, NodePublishVolume, RunPodSandbox, StartContainer], length: 4}
          equals: "['NodePublishVolume', 'RunPodSandbox', 'ADD', 'StartContainer']"
          penalty: 2
          freeTries: 2
      - id: caller
        points: 3
        after: [runs]
        answer: {form: {type: component}, equals: "'cri'", penalty: 2}
  - id: no-network
    checks:
      - id: stopped
        points: 0
        changed: {of: pods -l app=agent, how: created, while: {down: cni/worker1}}
      - id: waited
        points: 2
        after: [stopped]
        eventually: 30s
        event: {reason: NetworkNotReady}
      - id: recovered
        points: 2
        after: [waited]
        all:
          - up: cni/worker1
          - runs: deployment/web
          - pods: {of: deployment/agent, are: Running, count: {atLeast: 1}}
      - id: address
        points: 2
        after: [waited]
        answer: {form: {type: text, shape: ip}, equals: "'10.0.0.11'", penalty: 1, freeTries: 2}
  - id: your-turn
    setup:
      # The warnings of the previous task would mislead the student.
      - delete: {kind: Event, all: true}
      - {only: {first: cri}, stop: cri/worker1}
      - {only: {first: cni}, stop: cni/worker1}
      - {only: {first: csi}, stop: csi/worker1}
      - {only: {second: cri}, stop: cri/worker2}
      - {only: {second: cni}, stop: cni/worker2}
      - {only: {second: csi}, stop: csi/worker2}
      - wait: 6s
      - apply: setup/recorder.yaml
      - wait: 40s
    checks:
      - id: broken
        points: 5
        answer:
          form: {type: list, of: component, options: [cri, cni, csi], forEach: [worker1, worker2]}
          equals: "['${first}', '${second}']"
          penalty: 3
          freeTries: 1
      - id: recording
        points: 5
        after: [broken]
        runs: {of: daemonset/recorder, pods: 2, fields: {spec: {hostNetwork: false, volumes: [{csi: {}}]}}}
