# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: secrets-at-rest, number: "6.7"}
title: {en: Secrets at rest, ko: Secret 암호화와 백업}
minutes: 25
objectives:
  - en: You can encrypt the Secrets in etcd, and verify that a backup contains no plaintext.
    ko: etcd의 Secret을 암호화하고, 백업에 평문이 없는지 확인할 수 있습니다.
  - en: You can restore etcd on a control plane node, and say what you need besides the snapshot.
    ko: 컨트롤 플레인 노드에서 etcd를 복원하고, 스냅샷 말고 무엇이 더 필요한지 말할 수 있습니다.
cluster:
  etcd: {members: 1}
  # Old revisions stay until the student removes them.
  apiServer: {flags: {etcd-compaction-interval: "0"}}
  controlPlane: {}
variants:
  provider: {choice: [identity, aescbc, secretbox]}
  month: {choice: [jan, apr, jul, oct]}
  token: {integer: [10000000, 99999999]}
submission:
  continues: ["14385652029151762266"]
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
    title: {en: Encrypt the Secret, ko: Secret 암호화하기}
    hints:
      - afterFailed: encrypted
        en: "After the API server has restarted, look at the value in etcd again. When does the API server encrypt a value?"
        ko: "API 서버의 재시작이 끝나면 etcd의 값을 다시 보세요. API 서버는 값을 언제 암호화하나요?"
      - en: "Write the Secret again: `kubectl get secret db -o json | kubectl replace -f -`. If kubectl gets no response, read the API server's log with crictl on master."
        ko: "Secret을 다시 쓰세요: `kubectl get secret db -o json | kubectl replace -f -`. kubectl이 응답하지 않으면 master에서 crictl로 API 서버의 로그를 읽으세요."
    checks:
      - id: encrypted
        title: {en: db and new Secrets are encrypted in etcd, ko: db와 새 Secret이 etcd에 암호화되어 저장된다}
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
        title: {en: The API server still returns the password, ko: API 서버는 여전히 비밀번호를 돌려준다}
        points: 1
        after: [encrypted]
        has: *db
  - id: backup
    title: {en: Take a backup without the password, ko: 비밀번호가 드러나지 않는 백업 만들기}
    hints:
      - afterFailed: saved
        en: "Save the snapshot on master. If it contains the password, remember what etcd does with a value that you overwrite."
        ko: "스냅샷은 master에 저장하세요. 비밀번호가 들어 있다면, 덮어쓴 값을 etcd가 어떻게 하는지 떠올려 보세요."
      - en: "`etcdctl endpoint status -w json` shows the current revision. Run `etcdctl compaction REVISION` and `etcdctl defrag`, and then save the snapshot again."
        ko: "현재 리비전은 `etcdctl endpoint status -w json`에 나옵니다. `etcdctl compaction REVISION`과 `etcdctl defrag`를 실행한 뒤 스냅샷을 다시 저장하세요."
    checks:
      - id: saved
        title: {en: /opt/backup.db does not show the password, ko: /opt/backup.db에 비밀번호가 드러나지 않는다}
        points: 0
        exec:
          in: node/master
          command: ls /opt/backup.db > /dev/null && if grep -q ZXNwcmVzc285 /opt/backup.db; then echo the password is in plaintext; fi
          output: {excludes: plaintext}
      - id: clean
        title: {en: /opt/backup.db contains db in encrypted form, ko: /opt/backup.db에 암호화된 db가 들어 있다}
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
    title: {en: Restore it, ko: 백업 복원하기}
    setup:
      - node: {name: master, command: ["[ -f /opt/backup.db ] || { . /root/etcd.env; etcdctl snapshot save /opt/backup.db; }"]}
      # The student may still save /opt/backup.db again, without db.
      - node: {name: master, command: [cp /opt/backup.db /opt/audit.db]}
      - etcdctl: del /registry/secrets/default/db
      # Only a snapshot from before this task lacks this key.
      - etcdctl: put /audit/started yes
    hints:
      - afterFailed: rolled-back
        en: "Restoring /opt/audit.db only creates a directory. Which directory of the node does etcd's pod mount?"
        ko: "/opt/audit.db를 복원하면 디렉터리가 하나 생길 뿐입니다. etcd의 Pod는 노드의 어느 디렉터리를 마운트하나요?"
      - en: "In /etc/kubernetes/manifests/etcd.yaml, change the hostPath of the volume etcd-data, and leave --data-dir and mountPath as they are. Then run `labkit clock +20s`."
        ko: "/etc/kubernetes/manifests/etcd.yaml에서 볼륨 etcd-data의 hostPath만 바꾸고 --data-dir과 mountPath는 그대로 두세요. 그런 다음 `labkit clock +20s`를 실행하세요."
    checks:
      - id: rolled-back
        title: {en: etcd has returned to the time of the backup, ko: etcd가 백업 시점으로 돌아갔다}
        points: 0
        eventually: 30s
        etcd: {keys: [{prefix: /audit/, count: 0}]}
      - id: restored
        title: {en: etcd runs from a restored snapshot, ko: etcd가 복원한 스냅샷으로 실행된다}
        points: 2
        after: [rolled-back]
        eventually: 30s
        cel: "etcd.revision > 1000000000"   # A restore raises the revision by this much.
        says: [{en: etcd still uses its original data directory., ko: etcd가 아직 원래의 데이터 디렉터리를 쓰고 있습니다.}]
      - id: back
        title: {en: db is back, ko: db가 돌아왔다}
        points: 2
        after: [restored]
        has: *db
  - id: your-turn
    title: {en: "Your turn: an old backup", ko: "직접 해 보기: 오래된 백업"}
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
    hints:
      - afterFailed: recovered
        en: "A snapshot brings back the values as they were stored. What does it not bring back?"
        ko: "스냅샷은 값을 저장되어 있던 그대로 되돌려 줍니다. 되돌려 주지 않는 것은 무엇일까요?"
      - en: "Restore into a new directory, and read /registry/secrets/default/bank with etcdctl. The start of the value names its provider and key, unless it is plaintext. Which provider in encryption.yaml can read it?"
        ko: "새 디렉터리에 복원하고 etcdctl로 /registry/secrets/default/bank를 읽으세요. 평문이 아니라면 값의 앞부분에 프로바이더와 키 이름이 있습니다. encryption.yaml에 이 값을 읽을 프로바이더가 있나요?"
      - en: "Add that provider and key, or `identity: {}` for plaintext, below the current one. Restart the API server with `crictl stop`. Then rewrite all Secrets, compact and defragment etcd, and save the snapshot."
        ko: "그 프로바이더와 키를, 평문이라면 `identity: {}`를 현재 프로바이더 아래에 추가하세요. `crictl stop`으로 API 서버를 재시작한 다음, 모든 Secret을 다시 쓰고, 컴팩션과 조각 모음을 하고, 스냅샷을 저장하세요."
    explanation:
      en: "A restore rolls back etcd, but not the API server's configuration. Each stored value needs the provider that wrote it, and even plaintext needs identity. Keep a retired key for as long as you keep a backup that uses it."
      ko: "복원하면 etcd는 과거로 돌아가지만 API 서버의 설정은 그대로입니다. 저장된 값을 읽으려면 그 값을 쓴 프로바이더가 필요하고, 평문에도 identity가 필요합니다. 교체한 키는 그 키를 쓰는 백업이 남아 있는 동안 보관하세요."
    checks:
      - id: recovered
        title: {en: The API server returns bank with its token, ko: API 서버가 bank의 토큰을 돌려준다}
        points: 5
        has: &bank {of: secret/bank, fields: {data: {token: "bank${token}"}}}
      - id: saved
        title: {en: /opt/new.db uses no other key than current, ko: /opt/new.db에는 current 말고 다른 키가 쓰이지 않았다}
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
        title: {en: /opt/new.db contains bank and db under the current key, ko: /opt/new.db에 현재 키로 암호화된 bank와 db가 있다}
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
