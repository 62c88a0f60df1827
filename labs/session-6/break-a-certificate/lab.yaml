# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: break-a-certificate, number: "6.1"}
title: {en: Break a certificate, ko: 인증서 만료 장애}
minutes: 25
objectives:
  - en: You can tell from an error message or a log which certificate has expired, and which component rejected it.
    ko: 오류 메시지와 로그를 보고 어느 인증서가 만료되었는지, 누가 거부했는지 알아낼 수 있습니다.
  - en: You can renew the certificates of a control plane, and say why that alone is not enough.
    ko: 컨트롤 플레인의 인증서를 갱신할 수 있고, 왜 갱신만으로는 충분하지 않은지 말할 수 있습니다.
cluster: {preset: basic, controlPlane: {}, nodes: {count: 1}}
variants:
  broken: {choice: [apiserver-etcd-client, apiserver-kubelet-client, controller-manager.conf, scheduler.conf]}
submission:
  continues: ["13376445058329771955", "3122303695864358601"]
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
      - untilPassed: year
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
        title: &aged {en: The cluster is more than a year old, ko: 클러스터를 만든 지 1년이 넘었다}
        points: 2
        # The CA is valid for ten years, and renewals do not replace it.
        exec: &year
          in: node/master
          command: openssl x509 -in /etc/kubernetes/pki/ca.crt -noout -checkend $((9 * 365 * 86400))
          output: {equals: Certificate will expire}
          exitCode: 1
        says: &young [{en: Less than a year has passed since the cluster was installed., ko: 클러스터를 설치한 뒤 아직 1년이 지나지 않았습니다.}]
      - id: server
        title: {en: You found the certificate that kubectl rejects, ko: kubectl이 거부한 인증서를 찾았다}
        points: 3
        after: [year]
        answer:
          form: &certificates
            type: choice
            options: [admin.conf, apiserver, apiserver-etcd-client, apiserver-kubelet-client, ca, controller-manager.conf, scheduler.conf]
            aliases:
              admin.conf: [/etc/kubernetes/admin.conf]
              apiserver: [apiserver.crt, pki/apiserver.crt, /etc/kubernetes/pki/apiserver.crt]
              ca: [ca.crt, pki/ca.crt, /etc/kubernetes/pki/ca.crt]
              scheduler.conf: [/etc/kubernetes/scheduler.conf]
          equals: "'apiserver'"
          penalty: 2
          freeTries: 2
      - id: scheduler
        title: {en: You found the certificate that the API server rejects, ko: API 서버가 거부한 인증서를 찾았다}
        points: 3
        after: [year]
        answer: {form: *certificates, equals: "'scheduler.conf'", penalty: 2, freeTries: 2}
  - id: renew
    title: {en: Renew them, ko: 인증서 갱신하기}
    hints:
      - untilPassed: reached
        en: "Renew the certificates with `labkit node master -- kubeadm certs renew all`, and then scale the shop."
        ko: "labkit node master -- kubeadm certs renew all로 인증서를 갱신한 다음 shop의 레플리카를 늘리세요."
      - afterFailed: running
        en: "A new pod needs the controller manager, the scheduler and the kubelet. Read their logs. Does one of them still use an old certificate?"
        ko: "새 Pod가 실행되려면 컨트롤러 매니저, 스케줄러, kubelet이 모두 필요합니다. 로그를 하나씩 보세요. 아직 옛 인증서를 쓰는 것이 있나요?"
      - untilPassed: running
        en: "`labkit node master -- 'crictl stop $(crictl ps -q)'` stops all containers on the machine, and the kubelet restarts them. Wait for them with `labkit clock +1m`."
        ko: "labkit node master -- 'crictl stop $(crictl ps -q)'으로 노드의 컨테이너를 모두 멈추면 kubelet이 컨테이너를 다시 시작합니다. labkit clock +1m으로 기다리세요."
    checks:
      - id: year
        title: *aged
        points: 0
        exec: *year
        says: *young
      - id: renewed
        title: {en: The certificates of the control plane are valid, ko: 컨트롤 플레인의 인증서가 유효하다}
        points: 0
        after: [year]
        exec:
          in: node/master
          command: |
            cd /etc/kubernetes
            for file in admin.conf controller-manager.conf scheduler.conf; do
              grep client-certificate-data $file | awk '{print $2}' | base64 -d > /tmp/$file
              openssl x509 -in /tmp/$file -noout -checkend 0 >/dev/null 2>&1 || echo $file has expired
              openssl x509 -in /tmp/$file -noout -subject | grep -q $(basename $file .conf) || echo the expired $file was replaced with another identity
            done
            for file in pki/apiserver*.crt pki/etcd/*.crt; do
              openssl x509 -in $file -noout -checkend 0 >/dev/null 2>&1 || echo $file has expired
            done
          output: {excludes: expired}
      - id: reached
        points: 3
        after: [renewed]
        has: {of: deployment/shop, fields: {spec: {replicas: {$atLeast: 2}}}}
      - id: running
        title: {en: The control plane runs two pods of the shop, ko: 컨트롤 플레인이 shop의 Pod 두 개를 실행한다}
        points: 4
        after: [reached]
        all:
          - pods: {of: deployment/shop, are: Ready, count: {atLeast: 2}}
          # The second pod may be older than the outage.
          - cel:
              cel: "[manager, scheduler].all(lease, timestamp(lease.spec.renewTime) - timestamp(node.metadata.creationTimestamp) > duration('8760h'))"
              objects: {manager: lease/kube-controller-manager -n kube-system, scheduler: lease/kube-scheduler -n kube-system, node: node/master}
            says: [{en: A component has not renewed its Lease since the outage., ko: 장애 뒤로 Lease를 갱신하지 못한 컴포넌트가 있습니다.}]
  - id: your-turn
    title: {en: "Your turn: nothing has expired", ko: "직접 해 보기: 만료된 인증서가 없는데"}
    setup:
      # Signs one certificate with the wrong CA. The check `only` compares the files with /var/lib/labkit, because
      # a student may write to the backups.
      - node:
          name: master
          command:
            - |
              set -e
              cd /etc/kubernetes
              mkdir -p /tmp/stopped /var/backups/certificates
              mv manifests/*.yaml /tmp/stopped/
              sleep 5
              kubeadm certs renew all
              case ${broken} in *etcd*) ca=pki/etcd/ca ;; *) ca=pki/ca ;; esac
              for part in crt key; do mv $ca.$part /tmp/ca.$part; cp pki/front-proxy-ca.$part $ca.$part; done
              kubeadm certs renew ${broken}
              for part in crt key; do mv /tmp/ca.$part $ca.$part; done
              cp *admin.conf controller-manager.conf scheduler.conf pki/*-client.crt pki/apiserver.crt pki/etcd/[hps]*.crt /var/backups/certificates/
              mkdir -p /var/lib/labkit
              for file in *admin.conf controller-manager.conf scheduler.conf pki/*-client.crt pki/apiserver.crt pki/etcd/[hps]*.crt; do
                cat $file | base64 > /var/lib/labkit/$(basename $file).baseline
              done
              mv /tmp/stopped/* manifests/
      - wait: 25s
      # Resets the kubelet's back-off, which would look like a second fault.
      - node: {name: worker1, command: [systemctl restart kubelet]}
      - wait: 5s
    hints:
      - afterFailed: running
        en: "Run the test, and find the first step that does not happen. Which two components have to talk for that step?"
        ko: "테스트를 실행하고, 처음으로 막히는 단계를 찾으세요. 그 단계에서는 어느 두 컴포넌트가 통신해야 하나요?"
      - en: "The API server needs etcd to store anything, and the kubelet to fetch a log. The controller manager creates the pod, and the scheduler assigns it. Look for tls or x509 in the logs at both ends, with `crictl logs` or `journalctl -u kubelet`."
        ko: "API 서버는 저장할 때 etcd에, 로그를 가져올 때 kubelet에 접속합니다. Pod는 컨트롤러 매니저가 만들고 스케줄러가 배치합니다. `crictl logs`나 `journalctl -u kubelet`으로 연결 양쪽의 로그에서 tls 또는 x509를 찾으세요."
      - en: "Find the client of that connection in `kubeadm certs check-expiration`, and run `kubeadm certs renew NAME` on master. Restart the client's container, run `labkit clock +5m`, and repeat the test."
        ko: "`kubeadm certs check-expiration`에서 그 연결의 클라이언트 인증서를 찾아 master에서 `kubeadm certs renew NAME`을 실행하세요. 클라이언트의 컨테이너를 재시작하고 `labkit clock +5m` 뒤에 다시 테스트하세요."
    explanation:
      en: "The script issued ${broken} with the wrong CA. A certificate needs valid dates and an issuer that the other side trusts, and `kubeadm certs check-expiration` checks only the dates. Each connection has its own client certificate, so the step that fails tells you which one to replace."
      ko: "스크립트가 ${broken} 인증서를 엉뚱한 CA로 발급했습니다. 인증서는 기간이 유효해야 하고 상대가 발급자를 신뢰해야 하는데, `kubeadm certs check-expiration`은 기간만 확인합니다. 연결마다 클라이언트 인증서가 따로 있으므로, 막힌 단계를 보면 교체할 인증서를 알 수 있습니다."
    checks:
      - id: only
        title: {en: No working certificate was replaced, ko: 정상인 인증서는 교체하지 않았다}
        points: 0
        exec:
          in: node/master
          command: >-
            cd /etc/kubernetes; for file in *admin.conf controller-manager.conf scheduler.conf pki/*-client.crt pki/apiserver.crt pki/etcd/[hps]*.crt; do
            [ $(basename $file .crt) = ${broken} ] || [ "$(cat $file | base64)" = "$(cat /var/lib/labkit/$(basename $file).baseline)" ] || echo $file; done
          output: {excludes: .}
        says: [{en: You replaced a certificate that was not broken., ko: 문제가 없던 인증서를 교체했습니다.}]
      - id: running
        points: 1
        after: [only]
        sometime: task
        pods: {of: deployment/smoke, are: Ready, image: nginx, count: {atLeast: 1}}
      - id: others
        title: {en: You replaced only the broken certificate, ko: 문제가 있는 인증서만 교체했다}
        points: 4
        after: [running]
        exec:
          in: node/master
          command: |
            cd /etc/kubernetes
            case ${broken} in
              *.conf) grep client-certificate-data ${broken} | awk '{print $2}' | base64 -d ;;
              *) cat pki/${broken}.crt ;;
            esac > /tmp/new.crt
            openssl x509 -in /tmp/new.crt -noout -subject | grep -q $(basename ${broken} .conf) || exit 1
            grep -q admin.conf manifests/* && exit 1
            openssl x509 -in /tmp/new.crt -noout -issuer
          output: {matches: kubernetes|etcd-ca}
        says: [{en: A certificate on master is still broken or has the wrong identity., ko: master에 아직 잘못되었거나 신원이 다른 인증서가 있습니다.}]
      - id: log
        title: {en: You read a log with kubectl, ko: kubectl로 로그를 읽었다}
        points: 2
        after: [others]
        requests: {verb: get, resource: pods/log, namespace: default, code: 200}
      - id: paths
        title: {en: The test involved every component, ko: 테스트가 모든 컴포넌트를 거쳤다}
        points: 3
        after: [log]
        trace:
          order:
            - {to: apiServer/0, text: /namespaces/default/deployments}
            - {from: apiServer/0, to: etcd1, text: deployments/default/smoke}
            - {from: controllerManager/0, kind: POST, text: /pods}
            - {from: scheduler/0, kind: POST, text: /binding}
            - {from: kubelet/worker1, kind: PATCH, text: /pods/smoke}
        says:
          - en: No pod of smoke was created by the controller manager, placed by the scheduler, and then started by the kubelet.
            ko: smoke의 Pod 가운데 컨트롤러 매니저가 만들고 스케줄러가 배치한 뒤 kubelet이 시작한 것이 없습니다.
