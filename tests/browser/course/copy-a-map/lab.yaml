apiVersion: labkit.dev/v1
kind: Lab
metadata: { name: copy-a-map }
title: { en: Copy a ConfigMap, ko: ConfigMap 복사하기 }
minutes: 5
cluster:
  etcd: { members: 1 }
  apiServer: {}
  programs: { copier: { role: controller, for: ConfigMap, skeleton: skeleton.js } }
tasks:
  - id: copy
    checks:
      - id: copies
        title: { en: The program copies the ConfigMap, ko: 프로그램이 ConfigMap을 복사한다 }
        points: 1
        trial:
          program: copier
          does: { en: We created the ConfigMap original., ko: ConfigMap original을 만들었습니다. }
          steps: [{ kubectl: create configmap original }]
          faults: [crash]
          checks:
            - id: copied
              title: { en: There is a copy, ko: 복사본이 있다 }
              has: { of: { kind: ConfigMap, labelSelector: copy=true }, count: { atLeast: 1 } }
