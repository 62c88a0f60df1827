# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: etcd's manifest was moved away
  ko: 다른 곳으로 옮겨진 etcd 매니페스트
topic: etcd
level: 1
order: 50
uses: [etcd-manifest]
break:
  - node: {name: master, command: [mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/]}
repair:
  - node: {name: master, command: [mv /etc/kubernetes/etcd.yaml /etc/kubernetes/manifests/]}
  - wait: 20s
hints:
  - en: Run `crictl ps` on `master`. Which component of the control plane is missing?
    ko: "`master`에서 `crictl ps`를 실행하세요. 컨트롤 플레인의 어느 컴포넌트가 빠졌나요?"
  - en: etcd is a static pod. Look for its manifest in and around `/etc/kubernetes/manifests`.
    ko: etcd는 정적 Pod입니다. `/etc/kubernetes/manifests`와 그 주변에서 매니페스트를 찾아보세요.
explanation:
  en: etcd's manifest was moved away for maintenance, so the kubelet stopped etcd. The API server could not read objects, including the backend's prices. Move the file back, and etcd continues with the data on its disk.
  ko: 점검하려고 etcd의 매니페스트를 옮겨 두어 kubelet이 etcd를 멈췄습니다. API 서버는 backend의 가격 정보를 비롯한 오브젝트를 읽지 못했습니다. 파일을 되돌리면 etcd가 디스크의 데이터로 다시 시작합니다.
find:
  - labkit node master -- crictl ps
  - labkit node master -- ls /etc/kubernetes /etc/kubernetes/manifests
