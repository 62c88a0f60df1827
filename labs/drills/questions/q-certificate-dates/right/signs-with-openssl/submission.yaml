# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-certificate-dates
steps:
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
          openssl x509 -in $file.crt -noout -subject -enddate
          cp $file.crt $file-old.crt
          echo extendedKeyUsage=clientAuth > /root/client.ext
          openssl req -new -key $file.key -subj $subject -out /root/client.csr
          openssl x509 -req -in /root/client.csr -CA $ca.crt -CAkey $ca.key -CAcreateserial -days 365 -extfile /root/client.ext -out $file.crt
answers:
  certificate: ${certificate}
  days: {cel: "${days} - 1"}
