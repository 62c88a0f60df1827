# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-health
steps:
  - kubectl: >-
      patch node ${node} -p '{"spec": {"unschedulable": false}}'
  - node:
      name: controlplane
      command:
        - |
          case ${v1} in
            a) ssh ${node} cp /etc/kubernetes/pki/ca.crt /etc/kubernetes/pki/cluster-ca.crt ;;
            b) ssh ${node} "sed s/:6433/:6443/ /etc/kubernetes/kubelet.conf > new.conf && mv new.conf /etc/kubernetes/kubelet.conf" ;;
            c) ssh ${node} rm /etc/default/kubelet ;;
          esac
          ssh ${node} "systemctl daemon-reload; systemctl stop kubelet; systemctl start kubelet"
