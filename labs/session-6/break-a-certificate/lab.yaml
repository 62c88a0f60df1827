# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: break-a-certificate, number: "6.1"}
title: {en: Break a certificate, ko: 인증서 만료 장애}
minutes: 25
cluster: {preset: basic, controlPlane: {}, nodes: {count: 1}}
variants:
  broken: {choice: [apiserver-etcd-client, apiserver-kubelet-client, controller-manager.conf, scheduler.conf]}
setup:
  - apply: setup/shop.yaml
  - wait:
      until:
        cel: "shop != null && has(shop.status.readyReplicas) && shop.status.readyReplicas == 1"
        objects: {shop: {kind: Deployment, name: shop}}
      atMost: 60s
tasks:
  - id: expire
    checks:
      - id: year
        points: 2
        # The CA is valid for ten years, and renewals do not replace it.
        exec: &year
          in: node/master
          command: openssl x509 -in /etc/kubernetes/pki/ca.crt -noout -checkend $((9 * 365 * 86400))
          output: {equals: Certificate will expire}
          exitCode: 1
        says: &young [{en: Less than a year has passed since the cluster was installed., ko: 클러스터를 설치한 뒤 아직 1년이 지나지 않았습니다.}]
      - id: server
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
        points: 3
        after: [year]
        answer: {form: *certificates, equals: "'scheduler.conf'", penalty: 2, freeTries: 2}
  - id: renew
    checks:
      - id: year
        points: 0
        exec: *year
        says: *young
      - id: renewed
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
    checks:
      - id: only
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
        points: 2
        after: [others]
        requests: {verb: get, resource: pods/log, namespace: default, code: 200}
      - id: paths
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
