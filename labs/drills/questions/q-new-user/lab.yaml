# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-new-user}
title: {en: A new user, ko: 새 사용자}
minutes: 8
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
  apiServer: {flags: {authorization-mode: "Node,RBAC"}}
variants:
  ns: {choice: [design, content, mobile, growth]}
  user: {choice: [contractor, reviewer, trainee, consultant]}
  number: {integer: [11, 99]}
  seconds: {choice: [86400, 172800, 604800, 1209600]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          openssl ecparam -name prime256v1 -genkey -noout -out /root/${user}.key
          openssl req -new -key /root/${user}.key -subj /CN=${user}-${number} -out /root/${user}.csr
tasks:
  - id: question
    title: {en: A new user, ko: 새 사용자}
    checks:
      - id: issued
        title: {en: The cluster has issued the certificate, ko: 클러스터가 인증서를 발급했다}
        points: 2
        # The cluster removes an approved request after an hour.
        changed:
          of: certificatesigningrequest/${user}
          to: {spec: {signerName: kubernetes.io/kube-apiserver-client}, status: {certificate: {$not: null}}}
      - id: saved
        title: {en: The file has the user's certificate, ko: 파일에 사용자의 인증서가 있다}
        points: 1
        after: [issued]
        # Waived in lab.lock: work of release 0.2.0 is replayed with another authority, so a certificate from the workstation
        # would not verify.
        file:
          in: node/controlplane
          path: /root/${user}.crt
          certificate: {commonName: "${user}-${number}", signedBy: /etc/kubernetes/pki/ca.crt}
      - id: lifetime
        title: {en: It is valid for the required time, ko: 유효 기간이 맞다}
        points: 1
        file: {in: node/controlplane, path: "/root/${user}.crt", certificate: {lifetimeSeconds: "${seconds}"}}
      - id: access
        title: {en: The user can view only that namespace, ko: 사용자가 그 네임스페이스만 조회할 수 있다}
        points: 2
        all:
          - can: {as: "${user}-${number}", verb: "get,list", resource: deployments.apps, namespace: "${ns}"}
          - canOnly: {as: "${user}-${number}", rules: [{verb: "get,list,watch", namespace: "${ns}"}]}
