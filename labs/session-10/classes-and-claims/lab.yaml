# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: classes-and-claims, number: "10.5"}
title: {en: Offer storage, ko: 스토리지 제공하기}
minutes: 30
objectives:
  - en: You can set up dynamic provisioning, and explain when and where a volume is created.
    ko: 동적 프로비저닝을 설정하고, 볼륨이 언제 어디에 만들어지는지 설명할 수 있습니다.
  - en: You can choose an access mode, keep a volume beyond its claim, and expand a volume.
    ko: 접근 모드를 고르고, 클레임을 삭제해도 볼륨이 남게 하고, 볼륨을 확장할 수 있습니다.
cluster:
  preset: basic
  controllerManager: {flags: {enable-hostpath-provisioner: "true"}}
  controlPlane: {name: controlplane}
  nodes: {count: 2, names: [node01, node02]}
variants:
  cause: {choice: [access, block, class]}
setup:
  - apply: {file: cafe.yaml}
  - kubectl: wait pvc/photos --for=jsonpath={.status.phase}=Bound
tasks:
  - id: class
    title: {en: Offer a default class, ko: 기본 클래스 제공하기}
    hints:
      - afterFailed: offered
        en: "The provisioner and the binding mode of a class cannot be changed. To correct one, delete the class, and create it again."
        ko: "클래스의 프로비저너와 바인딩 모드는 바꿀 수 없습니다. 고치려면 클래스를 삭제하고 다시 만드세요."
    checks:
      - id: offered
        title: {en: "The class local waits for a pod, and the claim orders has got it by default", ko: 클래스 local은 Pod를 기다리고 클레임 orders가 이를 기본값으로 받았다}
        points: 2
        all:
          - has:
              of: storageclass/local
              fields:
                metadata: {annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
                provisioner: rancher.io/local-path
                volumeBindingMode: WaitForFirstConsumer
          - has: {of: pvc/orders, fields: {spec: {storageClassName: local}}}
  - id: bind
    title: {en: Let a pod choose the place, ko: Pod에 맞춰 위치 정하기}
    hints:
      - afterFailed: written
        en: "Scale the Deployment orders to one pod, and wait until it runs. Then write /data/today with `kubectl exec`."
        ko: "Deployment orders의 Pod를 하나로 늘리고 실행될 때까지 기다리세요. 그다음 `kubectl exec`로 /data/today를 쓰세요."
    checks:
      - id: written
        title: {en: The order service has the file /data/today in its volume, ko: 주문 서비스의 볼륨에 /data/today 파일이 있다}
        points: 2
        all: &has-the-file
          - runs: {of: deployment/orders, mounts: {/data: pvc/orders}}
          - exec: {in: deployment/orders, command: cat /data/today}
  - id: access
    title: {en: Allow only one writer, ko: Pod 하나만 쓰게 하기}
    hints:
      - afterFailed: alone
        en: "ReadWriteOnce counts nodes, not pods. To change the mode, scale ledger to 0, delete its claim, and create it again. Then scale to 2."
        ko: "ReadWriteOnce는 Pod가 아니라 노드를 셉니다. 모드를 바꾸려면 ledger를 0으로 줄이고 클레임을 삭제한 뒤 다시 만드세요. 그다음 2로 늘리세요."
    checks:
      - id: alone
        title: {en: "Of two pods of the ledger, the claim admits only one", ko: 클레임이 ledger의 Pod 두 개 가운데 하나만 허용한다}
        points: 3
        all:
          - has: {of: pvc/ledger, fields: {spec: {accessModes: [ReadWriteOncePod], resources: {requests: {storage: 1Gi}}}, status: {phase: Bound}}}
          - has: {of: deployment/ledger, fields: {spec: {replicas: 2}}}
          - pods: {of: deployment/ledger, are: Ready, count: 1}
  - id: reclaim
    title: {en: Survive the loss of a claim, ko: 클레임이 없어져도 데이터 지키기}
    hints:
      - afterFailed: retained
        en: "Set spec.persistentVolumeReclaimPolicy on the volume, not on the class. If the volume is gone already, run `labkit reset --task`."
        ko: "spec.persistentVolumeReclaimPolicy는 클래스가 아니라 볼륨에 설정합니다. 볼륨이 이미 없어졌다면 `labkit reset --task`를 실행하세요."
      - afterFailed: rebound
        en: "A Released volume binds to no claim until you remove the uid from its claimRef. If the new claim has got an empty volume, scale to 0 and delete that claim first."
        ko: "Released 상태의 볼륨은 claimRef에서 uid를 지우기 전에는 어떤 클레임에도 바인딩되지 않습니다. 새 클레임이 빈 볼륨을 받았다면 먼저 Pod를 0으로 줄이고 그 클레임을 삭제하세요."
    checks:
      - id: retained
        title: {en: The volume of the orders has outlived its claim, ko: 클레임을 삭제한 뒤에도 주문 볼륨이 남았다}
        points: 2
        changed: {of: pv, to: {spec: {claimRef: {name: orders}, persistentVolumeReclaimPolicy: Retain}, status: {phase: Released}}}
      - id: rebound
        title: {en: "A new claim has that volume, and the order service has its file again", ko: 새 클레임이 그 볼륨을 받았고 주문 서비스에 파일이 다시 있다}
        points: 3
        after: [retained]
        all:
          - has: {of: pv, fields: {spec: {claimRef: {name: orders}, persistentVolumeReclaimPolicy: Retain}, status: {phase: Bound}}, count: 1}
          - all: *has-the-file
  - id: expand
    title: {en: Expand a volume, ko: 볼륨 확장하기}
    hints:
      - afterFailed: grown
        en: "allowVolumeExpansion is at the top level of the class disk. Set it to true, and then raise the request of the claim. Do not edit the volume."
        ko: "allowVolumeExpansion은 클래스 disk의 최상위 필드입니다. true로 설정한 다음 클레임의 요청량을 늘리세요. 볼륨은 고치지 마세요."
      - afterFailed: same
        en: "A new claim gets a new, empty volume. Run `labkit reset --task`, and change the claim that exists."
        ko: "새 클레임은 비어 있는 새 볼륨을 받습니다. `labkit reset --task`를 실행하고 기존 클레임을 고치세요."
    checks:
      - id: grown
        title: {en: The claim photos has a capacity of 5Gi, ko: 클레임 photos의 용량이 5Gi다}
        points: 1
        has: {of: pvc/photos, fields: {spec: {resources: {requests: {storage: 5Gi}}}, status: {capacity: {storage: 5Gi}}}}
      - id: same
        title: {en: Its volume has grown in place, ko: 기존 볼륨이 그대로 커졌다}
        points: 2
        after: [grown]
        changed: {of: pv, field: spec.capacity.storage, from: {spec: {claimRef: {name: photos}}}, to: {spec: {capacity: {storage: 5Gi}}}}
  - id: your-turn
    title: {en: "Your turn: storage for the accountants", ko: "직접 해 보기: 회계 팀의 스토리지"}
    setup:
      - create: {file: books.yaml}
      - only: {cause: access}
        create:
          manifest:
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: books, namespace: accounting}
            spec: {storageClassName: safe, accessModes: [ReadWriteMany], resources: {requests: {storage: 2Gi}}}
      - only: {cause: block}
        create:
          manifest:
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: books, namespace: accounting}
            spec: {storageClassName: safe, accessModes: [ReadWriteOnce], volumeMode: Block, resources: {requests: {storage: 2Gi}}}
      - only: {cause: class}
        create:
          manifest:
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: books, namespace: accounting}
            spec: {storageClassName: save, accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
    mayChange: [pvc/books -n accounting, deployment/books -n accounting .spec.replicas]
    hints:
      - afterFailed: class
        en: "Start from the class local, without its annotation. `kubectl explain storageclass` names the field for the reclaim policy."
        ko: "클래스 local에서 어노테이션을 빼고 시작하세요. 반환 정책을 적는 필드는 `kubectl explain storageclass`에 나옵니다."
      - afterFailed: runs
        en: "Read the events in `kubectl describe pvc books -n accounting`. You cannot correct the claim in place. It has no data yet, so delete the PVC, and create it again."
        ko: "`kubectl describe pvc books -n accounting`에서 이벤트를 읽으세요. 클레임을 그 자리에서 고칠 수는 없습니다. 아직 데이터가 없으니 PVC를 삭제하고 다시 만드세요."
    explanation:
      en: "The API server accepts a claim without asking whether anybody can fulfill it. Only the claim's events say that its class is missing, or that the provisioner cannot do what it asks."
      ko: "API 서버는 들어줄 수 있는 요청인지 따지지 않고 클레임을 받습니다. 클래스가 없거나 프로비저너가 할 수 없는 요청이라는 것은 클레임의 이벤트에만 나옵니다."
    checks:
      - id: class
        title: {en: The class safe is as the accountants want it, ko: 클래스 safe가 회계 팀의 요구에 맞는다}
        points: 3
        has:
          of: storageclass/safe
          fields:
            metadata: {annotations: {storageclass.kubernetes.io/is-default-class: {$not: "true"}}}
            provisioner: rancher.io/local-path
            volumeBindingMode: WaitForFirstConsumer
            reclaimPolicy: Retain
      - id: runs
        title: {en: The Deployment books runs with 2Gi of that class, ko: Deployment books가 그 클래스의 2Gi 볼륨으로 실행된다}
        points: 3
        after: [class]
        all:
          - runs: {of: deployment/books -n accounting, mounts: {/data: pvc/books}}
          - has:
              of: pv
              fields:
                spec: {claimRef: {name: books}, storageClassName: safe, capacity: {storage: 2Gi}, persistentVolumeReclaimPolicy: Retain}
                status: {phase: Bound}
              count: 1
