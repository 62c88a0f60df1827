# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The scheduler's manifest was moved away
  ko: 다른 곳으로 옮겨진 스케줄러 매니페스트
topic: control-plane
level: 1
order: 20
uses: [scheduler]
break:
  - node: {name: master, command: [mv /etc/kubernetes/manifests/kube-scheduler.yaml /etc/kubernetes/]}
  - wait: 3s
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - node: {name: master, command: [mv /etc/kubernetes/kube-scheduler.yaml /etc/kubernetes/manifests/]}
wrong:
  node-name:
    - patch: {kind: Deployment, namespace: shop, name: frontend, patch: {spec: {template: {spec: {nodeName: worker1}}}}}
  bind-by-hand:
    - wait: 10s
    - node:
        name: master
        command:
          - "for pod in $(kubectl get pods -n shop -l app=frontend -o name | cut -d / -f 2); do printf 'apiVersion: v1\\nkind: Binding\\nmetadata: {name: %s}\\ntarget: {name: worker1}\\n' $pod | kubectl create -n shop -f -; done"
hints:
  - en: New pods stay pending, without events. Are all components in `kube-system` there?
    ko: 새 Pod가 이벤트도 없이 `Pending`에 머뭅니다. `kube-system`에 컴포넌트가 모두 있나요?
  - en: The scheduler is a static pod. Look for its manifest in and around `/etc/kubernetes/manifests` on `master`.
    ko: 스케줄러는 정적 Pod입니다. `master`의 `/etc/kubernetes/manifests`와 그 주변에서 매니페스트를 찾아보세요.
explanation:
  en: Someone moved the scheduler's manifest to restart it, and did not move it back. The kubelet removed the static pod, so nothing assigned new pods to nodes. Return the file to `/etc/kubernetes/manifests`.
  ko: 누군가 스케줄러를 재시작하려고 매니페스트를 옮긴 뒤 되돌리지 않았습니다. kubelet이 정적 Pod를 없앴고 새 Pod에 노드가 배정되지 않았습니다. 파일을 `/etc/kubernetes/manifests`로 되돌리면 됩니다.
find:
  - kubectl get pods -A
  - labkit node master -- ls /etc/kubernetes /etc/kubernetes/manifests
