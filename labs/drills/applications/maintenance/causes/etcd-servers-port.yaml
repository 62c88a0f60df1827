# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The API server has the wrong address of etcd
  ko: etcd 주소가 잘못된 API 서버
topic: etcd
level: 2
order: 40
break:
  - node: {name: master, command: ["sed -i s/127.0.0.1:2379/127.0.0.1:2380/ /etc/kubernetes/manifests/kube-apiserver.yaml"]}
  - wait: 10s
repair:
  - node: {name: master, command: ["sed -i s/127.0.0.1:2380/127.0.0.1:2379/ /etc/kubernetes/manifests/kube-apiserver.yaml"]}
  - wait: 30s
hints:
  - en: "When kubectl gets no answer, ask the runtime on `master`: `crictl ps -a`, and then `crictl logs`."
    ko: "kubectl이 응답을 받지 못하면 `master`에서 `crictl ps -a`와 `crictl logs`로 런타임에 물어보세요."
  - en: Compare the address in the API server's log with `--listen-client-urls` in etcd's manifest.
    ko: API 서버의 로그에 나온 주소를 etcd 매니페스트의 `--listen-client-urls`와 비교하세요.
explanation:
  en: "`--etcd-servers` named port 2380, which etcd uses for its peers. Clients connect to 2379. The API server tried to connect for 20 seconds after each start, and then exited. Correct the port in its manifest."
  ko: "`--etcd-servers`에 etcd가 피어 통신에 쓰는 2380 포트가 적혀 있었습니다. 클라이언트용 포트는 2379입니다. API 서버는 시작할 때마다 20초 동안 접속을 시도하다가 종료되었습니다. 매니페스트의 포트를 고치면 됩니다."
find:
  - labkit node master -- 'crictl logs $(crictl ps -a -q --name kube-apiserver | head -n 1)'
  - labkit node master -- grep listen-client-urls /etc/kubernetes/manifests/etcd.yaml
