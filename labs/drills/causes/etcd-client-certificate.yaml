# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The API server's certificate for etcd has expired
  ko: 만료된 API 서버의 etcd 클라이언트 인증서
topic: etcd
level: 2
order: 40
uses: [api-server]
break:
  - fault: {id: etcd-client-certificate, expireCertificate: apiserver-etcd-client}
repair:
  - node: {name: master, command: [kubeadm certs renew apiserver-etcd-client]}
  - node: {name: master, command: [crictl stop $(crictl ps -q --name kube-apiserver)]}
  - wait: 30s
hints:
  - en: The API server does not serve requests. Read its log with `crictl logs` on `master`.
    ko: API 서버가 요청을 처리하지 못합니다. `master`에서 `crictl logs`로 로그를 읽어 보세요.
  - en: etcd rejects the API server's connections. Run `kubeadm certs check-expiration`.
    ko: etcd가 API 서버의 연결을 거부합니다. `kubeadm certs check-expiration`을 실행하세요.
explanation:
  en: etcd requires a client certificate, and the API server's had expired. Without its store, the API server could answer neither kubectl nor the backend. Renew `apiserver-etcd-client`, and restart the API server.
  ko: etcd는 클라이언트 인증서를 요구하는데 API 서버의 인증서가 만료되었습니다. 저장소에 접속하지 못한 API 서버는 kubectl에도 backend에도 응답하지 못했습니다. `apiserver-etcd-client`를 갱신하고 API 서버를 재시작하면 됩니다.
find:
  - labkit node master -- 'crictl logs --tail 5 $(crictl ps -q --name kube-apiserver)'
  - labkit node master -- kubeadm certs check-expiration
