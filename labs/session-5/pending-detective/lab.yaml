# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: pending-detective, number: "5.2"}
title: {en: Pending detective, ko: Pending 원인 찾기}
minutes: 15
objectives:
  - en: You can find out why a pod is not scheduled, and which of the reasons you need to fix.
    ko: Pod가 왜 노드를 배정받지 못하는지 찾고, 여러 이유 가운데 무엇을 해결해야 하는지 가려낼 수 있습니다.
  - en: You can say which pending pods another server would help.
    ko: 서버를 늘리면 어떤 Pending Pod가 해결되는지 말할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 4, cpu: "4"}
submission: {allow: [apply, create, replace, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
setup:
  - patch: {kind: Node, name: worker2, patch: {metadata: {labels: {disk: sdd}}}}
  - patch:
      kind: Node
      name: worker3
      patch:
        metadata: {labels: {disk: hdd}}
        spec: {taints: [{key: maintenance, value: friday, effect: NoSchedule}]}
  - patch: {kind: Node, name: worker4, patch: {spec: {unschedulable: true}}}
  # These pods leave 2 CPUs free on each of the old workers. They are in a separate namespace, so that they do not clutter the pod
  # list.
  - apply:
      manifest:
        - {apiVersion: v1, kind: Namespace, metadata: {name: videos}}
        - apiVersion: v1
          kind: Pod
          metadata: {name: encoder-1, namespace: videos}
          spec:
            nodeName: worker1
            containers: [{name: encoder, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: encoder-2, namespace: videos}
          spec:
            nodeName: worker2
            containers: [{name: encoder, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: encoder-3, namespace: videos}
          spec:
            nodeName: worker3
            containers: [{name: encoder, image: "nginx:1.27", resources: {requests: {cpu: "2"}}}]
  - wait: 2s
  - apply:
      manifest:
        - apiVersion: v1
          kind: Pod
          metadata: {name: search}
          spec: {containers: [{name: search, image: "nginx:1.27", resources: {requests: {cpu: "3"}}}]}
        - apiVersion: v1
          kind: Pod
          metadata: {name: backup}
          spec:
            nodeSelector: {disk: hdd}
            containers: [{name: backup, image: "nginx:1.27"}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: shop}
          spec:
            nodeSelector: {disk: ssd}
            containers: [{name: shop, image: "nginx:1.27"}]
        - apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: orders}
          spec: {storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        - apiVersion: v1
          kind: Pod
          metadata: {name: orders}
          spec:
            containers: [{name: orders, image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
            volumes: [{name: data, persistentVolumeClaim: {claimName: orders}}]
        - apiVersion: v1
          kind: Pod
          metadata: {name: newsletter}
          spec:
            schedulingGates: [{name: example.com/approval}]
            containers: [{name: newsletter, image: "nginx:1.27"}]
tasks:
  - id: server
    title: {en: Switch on the new server, ko: 새 서버 투입하기}
    hints:
      - afterFailed: search
        en: "worker4 is new and empty, but cordoned: `kubectl uncordon worker4`. The lab needs the original search pod, which requests 3 CPUs. If you deleted or changed it, run `labkit reset` to start over."
        ko: "worker4는 비어 있는 새 서버이지만 Pod를 받지 않게 막혀 있습니다: `kubectl uncordon worker4`. 이 실습에서는 CPU 3개를 요청하는 원래의 Pod search가 실행되어야 합니다. 지우거나 바꾸었다면 labkit reset으로 새로 시작하세요."
      - afterFailed: search
        en: "If worker4 is uncordoned and search is still pending, ask the scheduler why: labkit explain schedule search"
        ko: "worker4를 열었는데도 search가 기다리고 있다면 스케줄러가 밝힌 이유를 보세요: labkit explain schedule search"
    checks:
      - id: search
        title: {en: "search is running with the 3 CPUs that it requested", ko: search가 요청한 CPU 3개를 받아 실행된다}
        points: 3
        eventually: 30s
        cel:
          cel: "search != null && has(search.spec.nodeName) && search.status.phase == 'Running' && search.spec.containers[0].resources.requests.cpu == '3'"
          objects: {search: {kind: Pod, name: search}}
  - id: taint
    title: {en: Remove the taint from worker3, ko: worker3 다시 열기}
    hints:
      - afterFailed: backup
        en: "Which worker has the disk that backup asks for, and what keeps pods away from it? Run `kubectl describe node worker3 | grep Taints`. A pod never moves, so if backup is running elsewhere or no longer exists, run `labkit reset` to start over."
        ko: "backup이 요구하는 디스크는 어느 워커에 있나요? 무엇이 그 워커에서 Pod를 막고 있나요? `kubectl describe node worker3 | grep Taints`. backup이 다른 워커에서 실행되고 있거나 이미 없나요? Pod는 옮겨 가지 않습니다. labkit reset으로 새로 시작하세요."
      - afterFailed: backup
        en: "A trailing dash removes a taint: kubectl taint node worker3 maintenance-"
        ko: "끝에 -를 붙이면 테인트가 제거됩니다: kubectl taint node worker3 maintenance-"
      - afterFailed: backup
        en: "If the taint is gone and backup is still pending, ask the scheduler why: labkit explain schedule backup"
        ko: "테인트를 지웠는데도 backup이 기다리고 있다면 스케줄러가 밝힌 이유를 보세요: labkit explain schedule backup"
    checks:
      - id: backup
        title: {en: "backup is running on worker3, which has the disk that it asks for", ko: "backup이 자신에게 필요한 디스크가 있는 worker3에서 실행된다"}
        points: 4
        eventually: 30s
        cel:
          cel: "backup != null && has(backup.spec.nodeSelector) && backup.status.phase == 'Running' && backup.spec.nodeName == 'worker3'"
          objects: {backup: {kind: Pod, name: backup}}
  - id: rest
    title: {en: Solve the last three cases, ko: 남은 세 건 해결하기}
    hints:
      - afterFailed: shop
        en: "shop asks for disk=ssd. Read the DISK column of `kubectl get nodes -L disk` letter by letter. Is shop already running, but on another worker? That worker has no SSD, whatever its label says. A pod never moves, so run `labkit reset` to start over."
        ko: "shop은 disk=ssd를 요구합니다. kubectl get nodes -L disk의 DISK 열을 한 글자씩 읽어 보세요. shop이 이미 다른 워커에서 실행되고 있나요? 레이블에 뭐라고 쓰여 있든 그 워커에는 SSD가 없고, Pod는 옮겨 가지 않습니다. labkit reset으로 새로 시작하세요."
      - afterFailed: shop
        en: "worker2 has the SSD, but there is a typo in its label: kubectl label node worker2 disk=ssd --overwrite"
        ko: "SSD는 worker2에 있는데 레이블에 오타가 있습니다: kubectl label node worker2 disk=ssd --overwrite"
      - afterFailed: orders
        en: "`kubectl get persistentvolumeclaims` shows that the orders claim is Pending, too. It needs a PersistentVolume."
        ko: "kubectl get persistentvolumeclaims를 보면 클레임 orders도 Pending입니다. PersistentVolume이 필요합니다."
      - afterFailed: orders
        en: "The volume must offer at least 1Gi and the access mode ReadWriteOnce, and have no storage class. The instructions include a suitable one."
        ko: "볼륨은 1Gi 이상이고 접근 모드가 ReadWriteOnce이며 스토리지 클래스가 없어야 합니다. 본문에 있는 볼륨이면 맞습니다."
      - afterFailed: newsletter
        en: "The scheduler has not looked for a node yet: kubectl get pod newsletter -o 'custom-columns=POD:.metadata.name,GATES:.spec.schedulingGates[*].name'"
        ko: "스케줄러가 아직 노드를 찾아보지도 않았습니다: kubectl get pod newsletter -o 'custom-columns=POD:.metadata.name,GATES:.spec.schedulingGates[*].name'"
      - afterFailed: newsletter
        en: "kubectl patch pod newsletter -p '{\"spec\": {\"schedulingGates\": null}}'"
        ko: "kubectl patch pod newsletter -p '{\"spec\": {\"schedulingGates\": null}}'"
    checks:
      - id: shop
        title: {en: "shop is running on worker2, which has the SSD", ko: shop이 SSD가 있는 worker2에서 실행된다}
        points: 3
        eventually: 30s
        cel:
          cel: "shop != null && has(shop.spec.nodeSelector) && shop.status.phase == 'Running' && shop.spec.nodeName == 'worker2'"
          objects: {shop: {kind: Pod, name: shop}}
      - id: orders
        title: {en: "orders is running and has its volume", ko: orders가 볼륨을 받아 실행된다}
        points: 3
        eventually: 30s
        cel:
          cel: >-
            orders != null && orders.status.phase == 'Running' && claim != null && claim.status.phase == 'Bound'
            && orders.spec.volumes.exists(v, has(v.persistentVolumeClaim) && v.persistentVolumeClaim.claimName == 'orders')
          objects: {orders: {kind: Pod, name: orders}, claim: {kind: PersistentVolumeClaim, name: orders}}
      - id: newsletter
        title: {en: newsletter is running, ko: newsletter가 실행된다}
        points: 2
        eventually: 30s
        cel:
          cel: "newsletter != null && has(newsletter.spec.nodeName) && newsletter.status.phase == 'Running' && newsletter.spec.containers[0].image.startsWith('nginx')"
          objects: {newsletter: {kind: Pod, name: newsletter}}
