# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-certificate-dates}
title: {en: Certificate dates, ko: 인증서의 유효 기간}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  certificate: {choice: [apiserver-kubelet-client, front-proxy-client, etcd-healthcheck-client]}
  days: {integer: [12, 80]}
setup:
  - node:
      name: controlplane
      command:
        - |
          cd /etc/kubernetes/pki
          case ${certificate} in
            apiserver-kubelet-client) file=${certificate} ca=ca subject=/O=kubeadm:cluster-admins/CN=kube-${certificate} ;;
            front-proxy-client) file=${certificate} ca=front-proxy-ca subject=/CN=${certificate} ;;
            etcd-healthcheck-client) file=etcd/healthcheck-client ca=etcd/ca subject=/CN=kube-${certificate} ;;
          esac
          echo extendedKeyUsage=clientAuth > /tmp/extensions
          openssl req -new -key $file.key -subj $subject |
            openssl x509 -req -CA $ca.crt -CAkey $ca.key -days ${days} -extfile /tmp/extensions -out $file.crt
          rm /tmp/extensions
          mkdir -p /var/backups
          cp -r /etc/kubernetes/pki /var/backups/pki
tasks:
  - id: question
    title: {en: Certificate dates, ko: 인증서의 유효 기간}
    checks:
      - id: certificate
        title: {en: The certificate that expires first, ko: 가장 먼저 만료되는 인증서}
        points: 1
        answer: {form: {type: text, shape: name}, equals: "'${certificate}'"}
      - id: days
        title: {en: The days that it had left, ko: 남아 있던 일수}
        points: 1
        answer: {form: {type: number}, equals: "int(${days})", tolerance: 1}
      - id: renewed
        title: {en: The certificate is renewed, ko: 인증서를 갱신했다}
        points: 3
        says:
          - en: A certificate in /etc/kubernetes/pki is missing, or expires within 300 days.
            ko: /etc/kubernetes/pki의 인증서 중에 없어졌거나 300일 안에 만료되는 것이 있습니다.
        # The finding of `file` would name the certificate, which is the answer to the first question.
        exec:
          in: node/controlplane
          command: |
            cd /etc/kubernetes/pki
            for file in apiserver-kubelet-client front-proxy-client etcd/healthcheck-client; do
              openssl x509 -in $file.crt -noout -checkend 25920000 || exit 1
            done
      - id: only
        title: {en: The other certificates are unchanged, ko: 다른 인증서는 그대로이다}
        points: 1
        after: [renewed]
        # Only the original files count, so that a student can keep a copy of the old certificate beside them.
        exec:
          in: node/controlplane
          command: |
            cd /var/backups/pki
            for file in *.crt etcd/*.crt; do diff $file /etc/kubernetes/pki/$file > /dev/null || echo $file; done | wc -l
          output: {equals: "1"}
        says:
          - en: "${output} certificates in /etc/kubernetes/pki have changed, instead of one."
            ko: "/etc/kubernetes/pki의 인증서가 하나가 아니라 ${output}개 바뀌었습니다."
