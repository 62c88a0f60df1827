# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The scheduler's client certificate has expired
  ko: 만료된 스케줄러 클라이언트 인증서
topic: control-plane
level: 3
order: 20
uses: [scheduler]
break:
  - fault: {id: scheduler-certificate, expireCertificate: scheduler.conf}
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - node: {name: master, command: [kubeadm certs renew scheduler.conf]}
  - node: {name: master, command: [crictl stop $(crictl ps -q --name kube-scheduler)]}
hints:
  - en: New pods stay pending, although the scheduler runs. Read its log.
    ko: 스케줄러가 실행 중인데도 새 Pod가 `Pending`에 머뭅니다. 스케줄러의 로그를 읽어 보세요.
  - en: Run `kubeadm certs check-expiration` on `master`. The scheduler reads its kubeconfig only when it starts.
    ko: "`master`에서 `kubeadm certs check-expiration`을 실행하세요. 스케줄러는 시작할 때만 kubeconfig를 읽습니다."
explanation:
  en: The certificate in `scheduler.conf` had expired, so the API server rejected the scheduler's requests, and new pods got no node. Renew the certificate, and restart the scheduler's container.
  ko: "`scheduler.conf`의 인증서가 만료되어 API 서버가 스케줄러의 요청을 거부했고 새 Pod에 노드가 배정되지 않았습니다. 인증서를 갱신하고 스케줄러의 컨테이너를 재시작하면 됩니다."
find:
  - kubectl logs kube-scheduler-master -n kube-system --tail=5
  - labkit node master -- kubeadm certs check-expiration
