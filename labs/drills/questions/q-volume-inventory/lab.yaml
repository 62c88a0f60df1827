# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-volume-inventory}
title: {en: A volume inventory, ko: 볼륨 현황}
minutes: 5
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [press, radio, cinema, podcast]}
  used: {integer: [1, 4]}
  worker: {integer: [1, 4]}
  policy: {integer: [1, 4]}
  spare: {integer: [5, 8]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          for n in 1 2 3 4 5 6 7 8; do
            policy=Retain
            modes=ReadWriteOnce
            if [ $n = ${policy} ] || [ $n -gt 5 ]; then policy=Delete; fi
            if [ $((n % 2)) = 0 ]; then modes=ReadWriteOnce,ReadOnlyMany; fi
            if [ $n = ${spare} ] || [ $n = ${used} ]; then modes=ReadWriteMany; fi
            kubectl create -f - <<EOF
          apiVersion: v1
          kind: PersistentVolume
          metadata: {name: volume-$n}
          spec:
            capacity: {storage: 2Gi}
            accessModes: [$modes]
            persistentVolumeReclaimPolicy: $policy
            hostPath: {path: /mnt/volumes/$n}
          EOF
          done
          for n in 1 2 3 4; do
            claim=data-$(((n + ${spare}) % 4 + 1))
            kubectl create -n ${ns} -f - <<EOF
          apiVersion: v1
          kind: PersistentVolumeClaim
          metadata: {name: $claim}
          spec:
            volumeName: volume-$n
            accessModes: $(kubectl get pv volume-$n -o jsonpath='{.spec.accessModes}')
            resources: {requests: {storage: 1Gi}}
          ---
          apiVersion: v1
          kind: Pod
          metadata: {name: worker-$(((n - ${used} + ${worker} + 3) % 4 + 1))}
          spec:
            volumes: [{name: data, persistentVolumeClaim: {claimName: $claim}}]
            containers: [{name: main, image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
          EOF
          done
  - kubectl: wait --for=condition=Ready pods --all -n ${ns}
tasks:
  - id: question
    title: {en: A volume inventory, ko: 볼륨 현황}
    checks:
      - id: pod
        title: {en: The pod that uses the volume, ko: 볼륨을 사용하는 Pod}
        points: 2
        answer: {form: {type: object, resource: pods}, equals: "'worker-${worker}'", penalty: 1}
      - id: deleted
        title: {en: The volume that would be deleted, ko: 함께 삭제될 볼륨}
        points: 2
        answer: {form: {type: object, resource: persistentvolumes}, equals: "'volume-${policy}'", penalty: 1}
      - id: shared
        title: {en: The free volume that several nodes can write to, ko: 여러 노드가 쓸 수 있는 미사용 볼륨}
        points: 2
        answer: {form: {type: object, resource: persistentvolumes}, equals: "'volume-${spare}'", penalty: 1}
