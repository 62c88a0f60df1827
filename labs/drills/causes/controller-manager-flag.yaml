# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The controller manager has a misspelled flag
  ko: 플래그에 오타가 있는 컨트롤러 매니저
topic: control-plane
level: 1
order: 21
uses: [controller-manager]
break:
  - node:
      name: master
      command: [sed -i s/--allocate-node-cidrs=/--allocate-nodes-cidrs=/ /etc/kubernetes/manifests/kube-controller-manager.yaml]
  - wait: 3s
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - node:
      name: master
      command: [sed -i s/--allocate-nodes-cidrs=/--allocate-node-cidrs=/ /etc/kubernetes/manifests/kube-controller-manager.yaml]
  - wait: 20s
hints:
  - en: The frontend's pods are gone, and nothing tries to replace them. Which component should?
    ko: frontend Pod가 사라졌는데 다시 만들려는 시도조차 없습니다. 어느 컴포넌트가 할 일인가요?
  - en: Read the controller manager's log. Its manifest is in `/etc/kubernetes/manifests` on `master`, and the flag should be `--allocate-node-cidrs`.
    ko: 컨트롤러 매니저의 로그를 읽어 보세요. 매니페스트는 `master`의 `/etc/kubernetes/manifests`에 있고, 올바른 플래그는 `--allocate-node-cidrs`입니다.
explanation:
  en: The controller manager exited because of the unknown flag `--allocate-nodes-cidrs`. Nothing replaced deleted pods or updated the status of Deployments. Change the flag to `--allocate-node-cidrs` in the manifest.
  ko: 컨트롤러 매니저가 알 수 없는 플래그 `--allocate-nodes-cidrs` 때문에 종료되었습니다. 삭제된 Pod가 다시 만들어지지 않았고 Deployment의 상태도 갱신되지 않았습니다. 매니페스트에서 `--allocate-node-cidrs`로 고치면 됩니다.
find:
  - kubectl get pods -A
  - kubectl logs kube-controller-manager-master -n kube-system
