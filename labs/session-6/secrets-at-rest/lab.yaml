# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: secrets-at-rest, number: "6.7"}
title: {en: Secrets at rest, ko: Secret 암호화와 백업}
minutes: 25
cluster:
  etcd: {members: 1}
  # Old revisions stay until the student removes them.
  apiServer: {flags: {etcd-compaction-interval: "0"}}
  controlPlane: {}
variants:
  provider: {choice: [identity, aescbc, secretbox]}
  month: {choice: [jan, apr, jul, oct]}
  token: {integer: [10000000, 99999999]}
setup:
  - kubectl: create secret generic db --from-literal=password=espresso9
  - node:
      name: master
      command:
        - |
          cat > /root/etcd.env <<EOF
          export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
          export ETCDCTL_CACERT=/etc/kubernetes/pki/etcd/ca.crt
          export ETCDCTL_CERT=/etc/kubernetes/pki/etcd/healthcheck-client.crt
          export ETCDCTL_KEY=/etc/kubernetes/pki/etcd/healthcheck-client.key
          EOF
          cat > /etc/kubernetes/pki/encryption.yaml <<EOF
          apiVersion: apiserver.config.k8s.io/v1
          kind: EncryptionConfiguration
          resources:
            - resources: [secrets]
              providers:
                - secretbox: {keys: [{name: key1, secret: $(head -c 32 /dev/urandom | base64)}]}
                - identity: {}
          EOF
          chmod 600 /etc/kubernetes/pki/encryption.yaml
tasks:
  - id: encrypt
    checks:
      - id: encrypted
        points: 4
        all:
          - has: &db {of: secret/db, fields: {data: {password: ZXNwcmVzc285}}}
          - trial:
              does:
                en: We created a Secret, and read it and db directly from etcd.
                ko: Secret을 하나 만들고, 그 Secret과 db를 etcd에서 직접 읽었습니다.
              steps:
                - kubectl: create secret generic labkit-trial --from-literal=password=latte7
                - node:
                    name: master
                    command: [". /root/etcd.env; for name in db labkit-trial; do etcdctl get /registry/secrets/default/$name --print-value-only > /tmp/$name; done"]
              checks:
                - title: {en: Both are encrypted, ko: 둘 다 암호화되어 있다}
                  exec:
                    in: node/master
                    command: for name in db labkit-trial; do grep -q '^k8s:enc:' /tmp/$name || echo $name is plaintext; done
                    output: {excludes: plaintext}
      - id: readable
        points: 1
        after: [encrypted]
        has: *db
  - id: backup
    checks:
      - id: saved
        points: 0
        exec:
          in: node/master
          command: ls /opt/backup.db > /dev/null && if grep -q ZXNwcmVzc285 /opt/backup.db; then echo the password is in plaintext; fi
          output: {excludes: plaintext}
      - id: clean
        points: 4
        after: [saved]
        trial:
          does: {en: We restored etcd from /opt/backup.db., ko: /opt/backup.db로 etcd를 복원했습니다.}
          steps:
            - node: {name: master, command: [etcdutl snapshot restore /opt/backup.db --data-dir /var/lib/labkit-trial]}
            # Works with any hostPath, mountPath and --data-dir that the student has set.
            - &switch
              node:
                name: master
                command:
                  - |
                    manifest=/etc/kubernetes/manifests/etcd.yaml
                    mount=$(grep -o 'mountPath: .*' $manifest | grep -o '/[A-Za-z0-9/._-]*' | grep -v '^/etc/' | head -n 1)
                    sed -i -e '/path: .\?\/etc\//!s#path: .\?/.*#path: /var/lib/labkit-trial#' -e "s#--data-dir=[A-Za-z0-9/._-]*#--data-dir=$mount#" $manifest
            - wait: 20s
          checks:
            - has: *db
  - id: restore
    setup:
      - node: {name: master, command: ["[ -f /opt/backup.db ] || { . /root/etcd.env; etcdctl snapshot save /opt/backup.db; }"]}
      # The student may still save /opt/backup.db again, without db.
      - node: {name: master, command: [cp /opt/backup.db /opt/audit.db]}
      - etcdctl: del /registry/secrets/default/db
      # Only a snapshot from before this task lacks this key.
      - etcdctl: put /audit/started yes
    checks:
      - id: rolled-back
        points: 0
        eventually: 30s
        etcd: {keys: [{prefix: /audit/, count: 0}]}
      - id: restored
        points: 2
        after: [rolled-back]
        eventually: 30s
        cel: "etcd.revision > 1000000000"   # A restore raises the revision by this much.
        says: [{en: etcd still uses its original data directory., ko: etcd가 아직 원래의 데이터 디렉터리를 쓰고 있습니다.}]
      - id: back
        points: 2
        after: [restored]
        has: *db
  - id: your-turn
    setup:
      # Takes a backup under an earlier configuration, and then changes the key.
      - node:
          name: master
          command:
            - |
              set -e
              . /root/etcd.env
              export KUBECONFIG=/etc/kubernetes/admin.conf
              config=/etc/kubernetes/pki/encryption.yaml
              manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
              start_with() {
                mv $manifest /tmp/stopped.yaml
                sleep 3
                etcdctl del --prefix /registry/secrets/
                cat > $config <<EOF
              apiVersion: apiserver.config.k8s.io/v1
              kind: EncryptionConfiguration
              resources:
                - resources: [secrets]
                  providers:
                    - $1
              EOF
                sed -i -e /encryption-provider-config/d -e "s#^    - kube-apiserver#&\n    - --encryption-provider-config=$config#" /tmp/stopped.yaml
                mv /tmp/stopped.yaml $manifest
                sleep 10
                kubectl create secret generic db --from-literal=password=espresso9
                etcdctl compaction $(etcdctl endpoint status -w json | grep -o '"revision":[0-9]*' | cut -d: -f2)
              }
              mkdir -p /root/retired-keys
              for month in jan apr jul oct; do head -c 32 /dev/urandom | base64 > /root/retired-keys/key-$month; done
              case ${provider} in
                identity) start_with "identity: {}" ;;
                *) start_with "${provider}: {keys: [{name: key-${month}, secret: $(cat /root/retired-keys/key-${month})}]}" ;;
              esac
              echo '{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "bank"}, "data": {"token": "bank${token}"}}' | kubectl create -f -
              etcdctl snapshot save /opt/old.db
              start_with "secretbox: {keys: [{name: current, secret: $(head -c 32 /dev/urandom | base64)}]}"
              # The trial reads the key from here.
              mkdir -p /var/lib/labkit
              cat $config | base64 > /var/lib/labkit/baseline
    checks:
      - id: recovered
        points: 5
        has: &bank {of: secret/bank, fields: {data: {token: "bank${token}"}}}
      - id: saved
        points: 0
        after: [recovered]
        exec:
          in: node/master
          command: |
            ls /opt/new.db > /dev/null || exit 1
            if grep -q '"kind":"Secret"' /opt/new.db; then echo a Secret is in plaintext; fi
            if grep -a -o 'k8s:enc:[a-z]*:v1:[^:]*:' /opt/new.db | grep -q -v :current:; then echo a Secret uses another key; fi
          output: {excludes: Secret}
      - id: current
        points: 4
        after: [saved]
        trial:
          does:
            en: We restored etcd from /opt/new.db, and gave the API server only the key that was named current when this task began.
            ko: /opt/new.db로 etcd를 복원하고, 이 과제를 시작할 때의 키 current만 API 서버에 주었습니다.
          steps:
            - node: {name: master, command: [etcdutl snapshot restore /opt/new.db --data-dir /var/lib/labkit-trial]}
            - *switch
            - node:
                name: master
                command:
                  - |
                    config=/etc/kubernetes/pki/labkit-trial.yaml
                    cat /var/lib/labkit/baseline | base64 -d > $config
                    sed -i "s#--encryption-provider-config=[A-Za-z0-9/._-]*#--encryption-provider-config=$config#" /etc/kubernetes/manifests/kube-apiserver.yaml
            - wait: 20s
          checks:
            - has: *bank
            - has: *db
