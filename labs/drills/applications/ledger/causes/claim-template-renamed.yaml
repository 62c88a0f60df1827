# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The claim template was renamed
  ko: 이름이 바뀐 클레임 템플릿
topic: storage
level: 3
order: -20
uses: [ledger-1, ledger-2]
break:
  - kubectl: delete statefulset ledger -n finance --cascade=foreground
  - create:
      manifest:
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: ledger, namespace: finance}
        spec:
          serviceName: ledger
          replicas: 3
          selector: {matchLabels: {app: ledger}}
          template:
            metadata: {labels: {app: ledger}}
            spec:
              terminationGracePeriodSeconds: 1
              containers:
                - name: ledger
                  image: finance/ledger:2.${release}
                  ports: [{containerPort: 7000}]
                  readinessProbe: &probe {httpGet: {path: /healthz, port: 7000}, initialDelaySeconds: 1, periodSeconds: 3}
                  volumeMounts: [{name: storage, mountPath: /data}]
          volumeClaimTemplates:
            - metadata: {name: storage}
              spec: &claim {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
repair:
  - kubectl: delete statefulset ledger -n finance --cascade=foreground
  - kubectl: delete pvc storage-ledger-0 -n finance
  - create:
      manifest:
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: ledger, namespace: finance}
        spec:
          serviceName: ledger
          replicas: 3
          selector: {matchLabels: {app: ledger}}
          template:
            metadata: {labels: {app: ledger}}
            spec:
              terminationGracePeriodSeconds: 1
              containers:
                - name: ledger
                  image: finance/ledger:2.${release}
                  ports: [{containerPort: 7000}]
                  readinessProbe: *probe
                  volumeMounts: [{name: data, mountPath: /data}]
          volumeClaimTemplates: [{metadata: {name: data}, spec: *claim}]
hints:
  - en: The first member waits for a claim, although three claims are bound. How does a StatefulSet name the claims of its pods?
    ko: 클레임 세 개가 바인딩되어 있는데도 첫 멤버가 클레임을 기다립니다. StatefulSet은 Pod의 클레임 이름을 어떻게 정하나요?
  - en: You cannot edit `volumeClaimTemplates`. Save the manifest, correct it, and replace the StatefulSet. Its claims stay.
    ko: "`volumeClaimTemplates`는 수정할 수 없습니다. StatefulSet의 매니페스트를 저장해 고친 뒤 오브젝트를 다시 만드세요. 클레임은 남습니다."
explanation:
  en: The StatefulSet was created again with the claim template `storage` instead of `data`. A claim's name consists of the template's and the pod's, so `ledger-0` asked for a new claim, for which no volume was free. Replace the StatefulSet, with the name `data` in the template and in the mount.
  ko: StatefulSet을 다시 만들면서 클레임 템플릿의 이름이 `data`에서 `storage`로 바뀌었습니다. 클레임 이름은 템플릿 이름과 Pod 이름을 합친 것이므로 `ledger-0`은 새 클레임을 요청했고, 남는 볼륨이 없었습니다. 템플릿과 마운트의 이름을 `data`로 고쳐 StatefulSet을 다시 만들면 됩니다.
find:
  - kubectl get pods,pvc -n finance
  - kubectl describe statefulset ledger -n finance
