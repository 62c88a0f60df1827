# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-shared-files}
title: {en: Shared files, ko: 파일 공유}
minutes: 8
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [journal, gazette, herald, tribune]}
  claim: {choice: [articles, photos, layouts, drafts]}
  class: {choice: [blue, green, violet]}
  size: {integer: [3, 8]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          for class in blue green violet; do
            large=ReadWriteOnce,ReadOnlyMany
            if [ $class = ${class} ]; then large=ReadWriteMany; fi
            kubectl create -f - <<EOF
          apiVersion: v1
          kind: PersistentVolume
          metadata: {name: $class-1}
          spec: {storageClassName: $class, capacity: {storage: 2Gi}, accessModes: [ReadWriteMany], hostPath: {path: /mnt/shared/$class/1}}
          ---
          apiVersion: v1
          kind: PersistentVolume
          metadata: {name: $class-2}
          spec: {storageClassName: $class, capacity: {storage: 10Gi}, accessModes: [$large], hostPath: {path: /mnt/shared/$class/2}}
          EOF
          done
  - kubectl: create deployment editor -n ${ns} --image=nginx:1.27 --replicas=2
  - kubectl: create deployment site -n ${ns} --image=nginx:1.27
  - kubectl: rollout status deployment -n ${ns}
tasks:
  - id: question
    title: {en: Shared files, ko: 파일 공유}
    mayChange: ["deployments -n ${ns}"]
    checks:
      - id: claim
        title: {en: The claim is bound to the suitable volume, ko: 클레임이 알맞은 볼륨에 바인딩되었다}
        points: 2
        has:
          of: pvc/${claim} -n ${ns}
          fields:
            spec: {volumeName: "${class}-2", accessModes: [ReadWriteMany], resources: {requests: {storage: "${size}Gi"}}}
            status: {phase: Bound}
      - id: writes
        title: {en: editor can write to the claim, ko: editor가 클레임에 쓸 수 있다}
        points: 2
        all:
          - runs: {of: "deployment/editor -n ${ns}", mounts: {/shared: "pvc/${claim} -n ${ns}"}}
          - exec: {in: "deployment/editor -n ${ns}", command: touch /shared/probe}
      - id: reads
        title: {en: site can only read the claim, ko: site는 클레임을 읽기만 할 수 있다}
        points: 2
        all:
          - runs: {of: "deployment/site -n ${ns}", mounts: {/shared: "pvc/${claim} -n ${ns}"}}
          - any:
              - exec: {in: "deployment/site -n ${ns}", command: touch /shared/probe, exitCode: 1}
              - runs: {of: "deployment/site -n ${ns}", fields: {spec: {volumes: [{persistentVolumeClaim: {readOnly: true}}]}}}
