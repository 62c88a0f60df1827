# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: keep-the-data, number: "0.5"}
title: {en: Keep the data in a volume, ko: 볼륨에 데이터 보관하기}
minutes: 10
picture: application
objectives:
  - en: You can give a pod a volume that outlives it.
    ko: Pod가 없어져도 남는 볼륨을 Pod에 붙일 수 있습니다.
  - en: You can tell a claim, a volume and a StorageClass apart.
    ko: 클레임, 볼륨, StorageClass를 구별할 수 있습니다.
cluster:
  preset: basic
  controllerManager: {flags: {enable-hostpath-provisioner: "true"}}
  # One node, because the provisioner's volumes are directories on the node of their pod.
  nodes: {count: 1}
variants:
  safe: {choice: [bronze, silver, gold]}
setup:
  - apply:
      manifest: {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: standard}, provisioner: kubernetes.io/host-path}
tasks:
  - id: claim
    title: {en: Ask for storage, ko: 스토리지 요청하기}
    hints:
      - en: "Write claim.yaml, and apply it. A claim's class cannot be changed. To correct it, run `kubectl delete pvc notes`, and apply the file again."
        ko: "claim.yaml을 작성하고 적용하세요. 클레임의 클래스는 바꿀 수 없습니다. 고치려면 `kubectl delete pvc notes`를 실행하고 파일을 다시 적용하세요."
    checks:
      - id: bound
        points: 1
        has: {of: pvc/notes, fields: {status: {phase: Bound}}}
  - id: mount
    title: {en: Use it in a pod, ko: Pod에서 사용하기}
    hints:
      - en: "Apply pod.yaml, wait until the pod is running, and then write the file with `kubectl exec`."
        ko: "pod.yaml을 적용하고, Pod가 실행되기를 기다린 다음 `kubectl exec`로 파일을 쓰세요."
    checks:
      - id: written
        title: {en: The pod notes has a file in /data, ko: Pod notes의 /data에 파일이 있다}
        points: 1
        all: &has-the-file
          - runs: {of: pod/notes, mounts: {/data: pvc/notes}}
          - exec: {in: pod/notes, command: cat /data/todo}
  - id: replace
    title: {en: Replace the pod, ko: Pod 교체하기}
    hints:
      - en: "No Deployment replaces this pod for you. Delete it by its name, and then apply pod.yaml again. Do not delete the claim."
        ko: "이 Pod를 다시 만들어 줄 Deployment는 없습니다. 이름으로 삭제한 다음 pod.yaml을 다시 적용하세요. 클레임은 삭제하지 마세요."
    checks:
      - id: new
        points: 1
        changed: {of: pod/notes, how: created}
      - id: kept
        title: {en: It has the file of the old pod, ko: 새 Pod에 예전 Pod의 파일이 있다}
        points: 2
        after: [new]
        all: *has-the-file
        hint:
          en: If you deleted the claim, its files are gone. Apply both manifests, create the file again, and replace only the pod.
          ko: 클레임을 삭제했다면 파일도 없어졌습니다. 두 매니페스트를 적용하고 파일을 다시 만든 다음 Pod만 교체하세요.
  - id: your-turn
    title: {en: "Your turn: protect the orders", ko: "직접 해 보기: 주문 기록 지키기"}
    setup:
      - apply:
          manifest: {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: "${safe}"}, provisioner: kubernetes.io/host-path, reclaimPolicy: Retain}
      - only: {safe: [silver, gold]}
        apply: {manifest: {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: bronze}, provisioner: kubernetes.io/host-path}}
      - only: {safe: [bronze, gold]}
        apply: {manifest: {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: silver}, provisioner: kubernetes.io/host-path}}
      - only: {safe: [bronze, silver]}
        apply: {manifest: {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: gold}, provisioner: kubernetes.io/host-path}}
    hints:
      - afterFailed: safe
        en: "Compare RECLAIMPOLICY in `kubectl get storageclasses`. To correct a claim, delete it and create it again. If a pod uses it, delete the pod first: otherwise, the deletion waits."
        ko: "`kubectl get storageclasses`의 RECLAIMPOLICY를 비교하세요. 클레임을 고치려면 삭제하고 다시 만듭니다. 클레임을 쓰는 Pod가 있으면 삭제가 끝나지 않으니 Pod부터 삭제하세요."
      - untilPassed: safe
        en: "sed can replace several words: `sed 's/notes/orders/; s/1Gi/2Gi/; s/standard/CLASS/' claim.yaml > orders-claim.yaml`"
        ko: "sed는 여러 단어를 한 번에 바꿀 수 있습니다: `sed 's/notes/orders/; s/1Gi/2Gi/; s/standard/클래스/' claim.yaml > orders-claim.yaml`"
      - afterFailed: mounted
        en: "In a copy of pod.yaml, replace notes with orders, both as the name and as the claimName. To change the volumes of a pod, delete it first."
        ko: "pod.yaml의 사본에서 name과 claimName의 notes를 모두 orders로 바꾸세요. Pod의 볼륨을 바꾸려면 Pod를 먼저 삭제해야 합니다."
    explanation:
      en: "The class ${safe} has the reclaim policy Retain. If somebody deletes the claim, the volume and its data remain until an administrator removes them."
      ko: "${safe} 클래스의 반환 정책은 Retain입니다. 누가 클레임을 삭제해도 볼륨과 데이터는 관리자가 지울 때까지 남습니다."
    checks:
      - id: safe
        title: {en: The claim orders has 2Gi that would survive its deletion, ko: 클레임 orders에 클레임을 삭제해도 남는 2Gi가 있다}
        points: 3
        all:
          - has: {of: pvc/orders, fields: {spec: {resources: {requests: {storage: 2Gi}}}, status: {phase: Bound}}}
          - has:
              of: pv
              fields: {spec: {claimRef: {name: orders}, persistentVolumeReclaimPolicy: Retain}, status: {phase: Bound}}
              count: {atLeast: 1}
      - id: mounted
        points: 2
        after: [safe]
        runs: {of: pod/orders, mounts: {/data: pvc/orders}}
