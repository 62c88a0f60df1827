# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The volume's directory was moved on the node
  ko: 노드에서 옮겨진 볼륨 디렉터리
topic: storage
level: 2
break:
  - node: {name: worker2, command: [mv /mnt/orders /mnt/orders.old]}
  - delete: {kind: Pod, namespace: shop, labelSelector: app=backend}
repair:
  - node: {name: worker2, command: [mv /mnt/orders.old /mnt/orders]}
  - delete: {kind: Pod, namespace: shop, labelSelector: app=backend}
wrong:
  empty-directory:
    - node: {name: worker2, command: [mkdir /mnt/orders]}
    - delete: {kind: Pod, namespace: shop, labelSelector: app=backend}
hints:
  - en: The backend's pod has a node, but its container is not created. Read its events.
    ko: backend Pod에 노드는 정해졌는데 컨테이너가 만들어지지 않습니다. 이벤트를 읽어 보세요.
  - en: This local volume is a directory of its node. Look in `/mnt` on `worker2`.
    ko: 이 로컬 볼륨은 노드의 디렉터리입니다. `worker2`의 `/mnt`를 살펴보세요.
explanation:
  en: The volume's directory was renamed during a cleanup, so the kubelet could not mount it. The claim stayed `Bound`, because binding compares only API objects. Move the directory back.
  ko: 디스크를 정리하다가 볼륨의 디렉터리 이름을 바꿔 kubelet이 마운트하지 못했습니다. 바인딩은 API 오브젝트만 비교하므로 클레임은 계속 `Bound`였습니다. 디렉터리를 되돌려 놓으면 됩니다.
find:
  - kubectl describe pods -n shop -l app=backend
  - labkit node worker2 -- ls /mnt
