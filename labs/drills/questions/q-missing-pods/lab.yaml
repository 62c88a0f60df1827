# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-missing-pods}
title: {en: A Deployment that does not start, ko: 시작되지 않는 Deployment}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [lifts, heating, lighting, alarms]}
  app: {choice: [panel, monitor, switcher, logbook]}
  component: {choice: [kube-scheduler, kube-controller-manager]}
  v1: {choice: [a, b, c]}
setup:
  - kubectl: create namespace ${ns}
  - wait: 2s
  - only: {v1: a}
    node:
      name: controlplane
      command:
        - |
          sed -i 's#--kubeconfig=/etc/kubernetes/#--kubeconfig=/etc/kubernetes/pki/#' /etc/kubernetes/manifests/${component}.yaml
  - only: {v1: b}
    node:
      name: controlplane
      command:
        - |
          sed -i 's/--leader-elect=/--leader-election=/' /etc/kubernetes/manifests/${component}.yaml
  - only: {v1: c}
    node:
      name: controlplane
      command:
        - |
          mv /etc/kubernetes/manifests/${component}.yaml /etc/kubernetes/
  - wait: 40s
  - kubectl: create deployment ${app} -n ${ns} --image=nginx:1.27 --replicas=2
tasks:
  - id: question
    title: {en: A Deployment that does not start, ko: 시작되지 않는 Deployment}
    puzzle: true
    mayChange: []
    checks:
      - id: component
        title: {en: The component that was not running, ko: 실행되지 않던 컴포넌트}
        points: 2
        answer:
          form: {type: choice, options: [etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet]}
          equals: "'${component}'"
          penalty: 1
      - id: repaired
        title: {en: "The component works, and the Deployment runs", ko: 컴포넌트가 동작하고 Deployment가 실행된다}
        points: 4
        # After several failures, the kubelet waits before it starts a container again.
        eventually: 6m
        all:
          - hide: facts
            up: scheduler
            says: &still_down [{en: The component is still not running., ko: 해당 컴포넌트가 아직 실행되지 않습니다.}]
          - hide: facts
            up: controllerManager
            says: *still_down
          - runs: {of: "deployment/${app} -n ${ns}", pods: 2}
