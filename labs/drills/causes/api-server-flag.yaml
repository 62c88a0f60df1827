# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The API server has an unknown authorization mode
  ko: 알 수 없는 인가 모드가 지정된 API 서버
topic: control-plane
level: 2
order: 41
uses: [api-server]
break:
  - node: {name: master, command: ["sed -i s/Node,RBAC/Node,RABC/ /etc/kubernetes/manifests/kube-apiserver.yaml"]}
repair:
  - node: {name: master, command: ["sed -i s/Node,RABC/Node,RBAC/ /etc/kubernetes/manifests/kube-apiserver.yaml"]}
  - wait: 20s
wrong:
  always-allow:
    - node: {name: master, command: ["sed -i s/Node,RABC/AlwaysAllow/ /etc/kubernetes/manifests/kube-apiserver.yaml"]}
  no-node-mode:
    - node: {name: master, command: ["sed -i s/Node,RABC/RBAC/ /etc/kubernetes/manifests/kube-apiserver.yaml"]}
    - wait: 20s
hints:
  - en: "When kubectl gets no answer, ask the runtime on `master`: `crictl ps -a`."
    ko: "kubectl이 응답을 받지 못하면 `master`의 런타임에 물어보세요: `crictl ps -a`."
  - en: Read the API server's log with `crictl logs`, and then its manifest in `/etc/kubernetes/manifests`.
    ko: "`crictl logs`로 API 서버의 로그를 읽고, `/etc/kubernetes/manifests`의 매니페스트를 보세요."
explanation:
  en: The API server exited because `--authorization-mode` had `RABC` instead of `RBAC`. Pods keep running without an API server, but this backend needs it for the prices. Correct the manifest.
  ko: "`--authorization-mode`에 `RBAC` 대신 `RABC`가 적혀 있어 API 서버가 종료되었습니다. API 서버가 없어도 Pod는 계속 실행되지만 이 backend는 가격을 API 서버에서 읽습니다. 매니페스트를 고치면 됩니다."
find:
  - labkit node master -- crictl ps -a
  - labkit node master -- 'crictl logs $(crictl ps -a -q --name kube-apiserver | head -n 1)'
