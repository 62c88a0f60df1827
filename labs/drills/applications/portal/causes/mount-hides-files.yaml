# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A ConfigMap is mounted over the image's files
  ko: 이미지의 파일을 덮은 ConfigMap 마운트
topic: storage
level: 1
break:
  - kubectl: >-
      patch deployment home -n portal --type=json
      -p '[{"op": "replace", "path": "/spec/template/spec/containers/0/volumeMounts/0", "value": {"name": "notice", "mountPath": "/srv/www"}}]'
repair:
  - kubectl: >-
      patch deployment home -n portal --type=json
      -p '[{"op": "replace", "path": "/spec/template/spec/containers/0/volumeMounts/0", "value": {"name": "notice", "mountPath": "/srv/www/notice.txt", "subPath": "notice.txt"}}]'
right:
  undo:
    - kubectl: rollout undo deployment/home -n portal
wrong:
  own-page:
    - patch: {kind: ConfigMap, namespace: portal, name: notice, patch: {data: {index.html: Back soon.}}}
hints:
  - en: The home page misses a file that is part of its image. List the directory in the container.
    ko: 첫 페이지가 이미지에 들어 있는 파일을 찾지 못합니다. 컨테이너에서 그 디렉터리를 확인하세요.
  - en: A volume hides everything that the image has at its mount path. How can you mount a single file?
    ko: 볼륨은 마운트 경로에 있던 이미지의 내용을 모두 가립니다. 파일 하나만 마운트하려면 어떻게 하나요?
explanation:
  en: "A file that is mounted with `subPath` gets no updates, so a colleague mounted the whole ConfigMap at `/srv/www`. That hid the image's `index.html`. Mount only `/srv/www/notice.txt` again, with `subPath: notice.txt`."
  ko: "`subPath`로 마운트한 파일은 갱신되지 않기 때문에 동료가 ConfigMap 전체를 `/srv/www`에 마운트했습니다. 그 바람에 이미지의 `index.html`이 가려졌습니다. `subPath: notice.txt`로 `/srv/www/notice.txt`만 다시 마운트하면 됩니다."
find:
  - kubectl exec deployment/home -n portal -- ls /srv/www
  - kubectl describe deployment home -n portal
