# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The volume is mounted at the wrong path
  ko: 엉뚱한 경로에 마운트된 볼륨
topic: storage
level: 1
uses: [backend-mount]
break:
  - kubectl: patch deployment backend -n shop --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/volumeMounts/0/mountPath","value":"/var/data"}]'
repair:
  - kubectl: patch deployment backend -n shop --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/volumeMounts/0/mountPath","value":"/data"}]'
wrong:
  copy:
    - patch:
        kind: Deployment
        namespace: shop
        name: backend
        patch:
          spec:
            template:
              spec:
                volumes: [{name: copy, emptyDir: {}}]
                containers: [{name: backend, volumeMounts: [{name: copy, mountPath: /data}]}]
                initContainers:
                  - name: copy
                    image: busybox
                    command: [cp, /from/orders, /to]
                    volumeMounts: [{name: orders, mountPath: /from}, {name: copy, mountPath: /to}]
hints:
  - en: The backend exits as soon as it starts. Read its log.
    ko: backend가 시작하자마자 종료됩니다. 로그를 읽어 보세요.
  - en: Compare the path in the log with the pod's mounts.
    ko: 로그에 나온 경로를 Pod의 마운트 경로와 비교하세요.
explanation:
  en: The volume was mounted at `/var/data`, but the backend opens `/data/orders`. The mount itself succeeded, so only the application's log showed the error. Set `mountPath` to `/data`.
  ko: 볼륨은 `/var/data`에 마운트되었는데 backend는 `/data/orders`를 엽니다. 마운트 자체는 성공했으므로 오류는 애플리케이션 로그에만 나왔습니다. `mountPath`를 `/data`로 고치면 됩니다.
find:
  - kubectl logs deployment/backend -n shop
  - kubectl describe pods -n shop -l app=backend
