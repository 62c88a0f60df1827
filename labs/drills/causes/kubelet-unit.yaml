# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The kubelet's unit names the wrong executable
  ko: 실행 파일 경로가 잘못된 kubelet 유닛
topic: nodes
level: 3
order: 10
uses: [kubelet-process]
break:
  - node:
      name: worker2
      command:
        - sed -i s,/usr/bin/,/usr/local/bin/, /etc/systemd/system/kubelet.service && systemctl daemon-reload && systemctl restart kubelet
  - wait: 55s
repair:
  - node:
      name: worker2
      command:
        - sed -i s,/usr/local/bin/,/usr/bin/, /etc/systemd/system/kubelet.service && systemctl daemon-reload && systemctl restart kubelet
hints:
  - en: One node is not ready. Does systemd get as far as running its kubelet?
    ko: 노드 하나가 `NotReady`입니다. systemd가 kubelet을 실행하기는 하나요?
  - en: Compare `/etc/systemd/system/kubelet.service` on the two workers. After a change, run `systemctl daemon-reload`.
    ko: 두 워커의 `/etc/systemd/system/kubelet.service`를 비교하세요. 고친 뒤에는 `systemctl daemon-reload`가 필요합니다.
explanation:
  en: "`ExecStart` on `worker2` named `/usr/local/bin/kubelet`, which does not exist. Without a kubelet, the node became `NotReady`, and the Service stopped using the backend. Correct the path, reload systemd, and restart the kubelet."
  ko: "`worker2`의 `ExecStart`가 존재하지 않는 `/usr/local/bin/kubelet`을 가리켰습니다. kubelet이 없어 노드가 `NotReady`가 되었고 backend가 Service에서 빠졌습니다. 경로를 고치고 systemd가 유닛을 다시 읽게 한 뒤 kubelet을 재시작하면 됩니다."
find:
  - kubectl get nodes
  - labkit node worker2 -- journalctl -u kubelet -n 10
