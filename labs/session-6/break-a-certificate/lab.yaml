# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: break-a-certificate, number: "6.1"}
title: {en: Break a certificate, ko: 인증서 만료 장애}
minutes: 15
objectives:
  - en: You can tell from an error message or a log which certificate has expired, and which component rejected it.
    ko: 오류 메시지와 로그를 보고 어느 인증서가 만료되었는지, 누가 거부했는지 알아낼 수 있습니다.
  - en: You can renew the certificates of a control plane, and say why that alone is not enough.
    ko: 컨트롤 플레인의 인증서를 갱신할 수 있고, 왜 갱신만으로는 충분하지 않은지 말할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  controlPlane: {}
  nodes: {count: 1}
submission: {allow: [create, apply, delete, patch, scale, node, fault, heal, stop, start, wait, fastForward, answer]}
setup:
  - apply:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: shop, labels: {app: shop}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: shop}}
          template:
            metadata: {labels: {app: shop}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait:
      until:
        cel: "shop != null && has(shop.status.readyReplicas) && shop.status.readyReplicas == 1"
        objects: {shop: {kind: Deployment, name: shop}}
      atMost: 60s
tasks:
  - id: expire
    title: {en: A year passes, ko: 1년 뒤}
    hints:
      - afterFailed: year
        en: "labkit clock +366d"
        ko: "labkit clock +366d"
      - afterFailed: server
        en: "kubectl connected to a server and rejected its certificate. Which certificate in the table is the serving certificate for the API that kubectl uses?"
        ko: "kubectl은 서버에 접속했지만 서버의 인증서를 거부했습니다. 표에서 kubectl이 쓰는 API를 제공할 때 쓰는 인증서는 무엇일까요?"
      - afterFailed: scheduler
        en: "`labkit node master -- 'crictl logs --tail 3 $(crictl ps -q --name scheduler)'` shows that the API server no longer accepts the scheduler. Which file contains the certificate that the scheduler presents to the API server?"
        ko: "labkit node master -- 'crictl logs --tail 3 $(crictl ps -q --name scheduler)'을 실행하면 API 서버가 스케줄러의 인증을 거부한다는 것을 알 수 있습니다. 스케줄러가 API 서버에 제시하는 인증서는 어느 파일에 있을까요?"
    checks:
      - id: year
        title: {en: The certificates are more than a year old, ko: 인증서가 발급된 지 1년이 넘었다}
        points: 2
        cel:
          cel: "lease != null && timestamp(lease.spec.renewTime) - timestamp(lease.metadata.creationTimestamp) > duration('8760h')"
          objects: {lease: {kind: Lease, namespace: kube-node-lease, name: worker1}}
      - id: server
        title: {en: You found the certificate that kubectl rejects, ko: kubectl이 거부한 인증서를 찾았다}
        points: 3
        answer: {id: server, oneOf: "['apiserver', 'apiserver.crt', '/etc/kubernetes/pki/apiserver.crt']"}
      - id: scheduler
        title: {en: You found the certificate that the API server rejects, ko: API 서버가 거부한 인증서를 찾았다}
        points: 3
        answer: {id: scheduler, oneOf: "['scheduler.conf', '/etc/kubernetes/scheduler.conf']"}
  - id: renew
    title: {en: Renew them, ko: 인증서 갱신하기}
    hints:
      - afterFailed: reached
        en: "Renew the certificates with `labkit node master -- kubeadm certs renew all`, and then scale the shop."
        ko: "labkit node master -- kubeadm certs renew all로 인증서를 갱신한 다음 shop의 레플리카를 늘리세요."
      - afterFailed: running
        en: "If the pod is still starting, run `labkit clock +10s`. If it still does not run, remember that a pod needs the controller manager, the scheduler and the kubelet. Check the log of each of them. Which one still has an old certificate?"
        ko: "Pod가 이제 막 시작하고 있나요? labkit clock +10s. 그래도 실행되지 않는다면 더 살펴보세요. Pod가 실행되려면 컨트롤러 매니저, 스케줄러, kubelet이 모두 필요합니다. 로그를 하나씩 보세요. 아직 옛 인증서를 쓰는 것은 누구일까요?"
      - afterFailed: running
        en: "`labkit node master -- 'crictl stop $(crictl ps -q)'` stops all containers on the machine, and the kubelet restarts them. Wait for them with `labkit clock +1m`."
        ko: "labkit node master -- 'crictl stop $(crictl ps -q)'으로 노드의 컨테이너를 모두 멈추면 kubelet이 컨테이너를 다시 시작합니다. labkit clock +1m으로 기다리세요."
    checks:
      - id: reached
        title: {en: You scaled the shop through the API server, ko: API 서버를 통해 shop을 바꿨다}
        points: 3
        cel:
          cel: "shop != null && shop.spec.replicas > 1"
          objects: {shop: {kind: Deployment, name: shop}}
      - id: running
        title: {en: A pod was created and started after the year had passed, ko: 1년이 지난 뒤에 만든 Pod가 실행되고 있다}
        points: 4
        after: [reached]
        eventually: 60s
        cel:
          cel: >-
            node != null && pods.exists(p, timestamp(p.metadata.creationTimestamp) - timestamp(node.metadata.creationTimestamp) > duration('8760h')
            && has(p.status.phase) && p.status.phase == 'Running')
          objects: {node: {kind: Node, name: worker1}, pods: {kind: Pod, labelSelector: app=shop}}
