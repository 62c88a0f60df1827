# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-shared-kubeconfig}
title: {en: A shared kubeconfig, ko: 함께 쓰는 kubeconfig}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [release, canary, nightly, hotfix]}
  name: {choice: [deployer, shipper, promoter, publisher]}
  user: {integer: [1, 3]}
  site: {choice: [east, north, west]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: controlplane
      command:
        - |
          config="kubectl config --kubeconfig=/root/team.conf"
          cd /etc/kubernetes/pki
          address=20
          for site in east north west; do
            address=$((address + 1))
            server=192.0.2.$address
            if [ $site = ${site} ]; then server=10.0.0.1; fi
            $config set-cluster $site --server=https://$server:6443 --certificate-authority=ca.crt --embed-certs
          done
          subject=tester
          for n in 1 2 3; do
            name=${name}
            if [ $n != ${user} ]; then name=$subject; subject=observer; fi
            openssl ecparam -name prime256v1 -genkey -noout -out /tmp/user.key
            openssl req -new -key /tmp/user.key -subj /CN=$name |
              openssl x509 -req -CA ca.crt -CAkey ca.key -days 365 -out /tmp/user.crt
            $config set-credentials login-$n --client-certificate=/tmp/user.crt --client-key=/tmp/user.key --embed-certs
          done
          rm /tmp/user.key /tmp/user.crt
tasks:
  - id: question
    title: {en: A shared kubeconfig, ko: 함께 쓰는 kubeconfig}
    checks:
      - id: user
        title: {en: The user entry with the certificate, ko: 인증서가 들어 있는 사용자 항목}
        points: 2
        answer: {form: {type: choice, options: [login-1, login-2, login-3]}, equals: "'login-${user}'", penalty: 1}
      - id: context
        title: {en: "The context has the right cluster, user and namespace", ko: "컨텍스트의 클러스터, 사용자, 네임스페이스가 맞다"}
        points: 3
        when:
          - node:
              name: controlplane
              command:
                - |
                  kubectl config view --kubeconfig=/root/team.conf --context=daily --minify \
                    -o jsonpath='{.contexts[0].context.cluster} {.contexts[0].context.user} {.contexts[0].context.namespace}' > /tmp/context
        file: {in: node/controlplane, path: /tmp/context, text: {equals: "${site} login-${user} ${ns}"}}
      - id: current
        title: {en: It is the file's current context, ko: 파일의 현재 컨텍스트이다}
        points: 1
        file: {in: node/controlplane, path: /root/team.conf, text: {matches: '^current-context: *["'']?daily\b'}}
        says:
          - en: The current context of /root/team.conf is not daily.
            ko: /root/team.conf의 현재 컨텍스트가 daily가 아닙니다.
