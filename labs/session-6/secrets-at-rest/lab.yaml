# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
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
  allow: [create, apply, replace, delete, patch, scale, request, kubectl, etcdctl, exec, node, fault, heal, stop, start, wait, fastForward, answer]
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
      - id: flag
        title: {en: The API server's manifest names an encryption configuration, ko: API 서버의 매니페스트에 암호화 설정이 지정되어 있다}
        points: 0
        exec: {in: {node: master}, command: grep -q -e --encryption-provider-config /etc/kubernetes/manifests/*}
        says:
          - en: The manifest of the API server on master has no flag --encryption-provider-config.
            ko: master에 있는 API 서버의 매니페스트에 --encryption-provider-config 플래그가 없습니다.
      - id: encrypted
        title: {en: db and new Secrets are encrypted in etcd, ko: db와 새 Secret이 etcd에 암호화되어 저장된다}
        points: 4
        after: [flag]
        trial:
          does:
            en: We created a Secret, and read it and db directly from etcd.
            ko: Secret을 하나 만들고, 그 Secret과 db를 etcd에서 직접 읽었습니다.
          mayFail: true
          steps:
            - kubectl: create secret generic labkit-trial --from-literal=password=latte7
            - node:
                name: master
                command: [". /root/etcd.env; for name in db labkit-trial; do etcdctl get /registry/secrets/default/$name --print-value-only > /tmp/$name.value; done"]
          checks:
            - id: created
              title: {en: The API server stores a new Secret, ko: API 서버가 새 Secret을 저장한다}
              resource: {of: {kind: Secret, name: labkit-trial}}
              says: [{en: The API server did not store the new Secret., ko: API 서버가 새 Secret을 저장하지 못했습니다.}]
            - id: new
              title: {en: The new Secret is encrypted, ko: 새 Secret이 암호화되어 있다}
              exec: {in: {node: master}, command: "grep -q '^k8s:enc:' /tmp/labkit-trial.value"}
              says: [{en: The API server stored the new Secret in plaintext., ko: API 서버가 새 Secret을 평문으로 저장했습니다.}]
            - id: exists
              title: {en: The API server can read db, ko: API 서버가 db를 읽을 수 있다}
              resource: &db {of: {kind: Secret, name: db}, object: {data: {password: ZXNwcmVzc285}}}
              says: [{en: "Secret db is missing or unreadable, or has another password.", ko: "Secret db가 없거나, 읽을 수 없거나, 비밀번호가 바뀌었습니다."}]
            - id: old
              title: {en: db is encrypted, ko: db가 암호화되어 있다}
              exec: {in: {node: master}, command: "grep -q '^k8s:enc:' /tmp/db.value"}
              says: [{en: etcd still has Secret db in plaintext., ko: etcd에 Secret db가 아직 평문으로 들어 있습니다.}]
      - id: readable
        title: {en: The API server still returns the password, ko: API 서버는 여전히 비밀번호를 돌려준다}
        points: 1
        after: [encrypted]
        eventually: 30s
        resource: *db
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
          in: {node: master}
          command: if [ ! -f /opt/backup.db ]; then echo missing; elif grep -q ZXNwcmVzc285 /opt/backup.db; then echo plaintext; else echo clean; fi
          output: {equals: clean}
        says:
          - {when: "output.trim() == 'missing'", en: There is no file /opt/backup.db on master., ko: master에 /opt/backup.db 파일이 없습니다.}
          - {en: /opt/backup.db contains the password in plaintext., ko: /opt/backup.db에 비밀번호가 평문으로 들어 있습니다.}
      - id: clean
        title: {en: /opt/backup.db contains db in encrypted form, ko: /opt/backup.db에 암호화된 db가 들어 있다}
        points: 4
        after: [saved]
        trial:
          does: {en: We restored etcd from /opt/backup.db., ko: /opt/backup.db로 etcd를 복원했습니다.}
          mayFail: true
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
            - &valid
              id: valid
              title: {en: The file is a snapshot of etcd, ko: 파일이 etcd의 스냅샷이다}
              exec: {in: {node: master}, command: test -d /var/lib/labkit-trial/member}
              says:
                - en: The file is damaged, or is not a snapshot of etcd. Save it again with etcdctl.
                  ko: 파일이 손상되었거나 etcd의 스냅샷이 아닙니다. etcdctl로 다시 저장하세요.
            - {id: db, title: {en: db has its password, ko: db에 비밀번호가 들어 있다}, eventually: 30s, resource: *db}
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
        says:
          - en: etcd does not serve the data of /opt/audit.db.
            ko: etcd가 /opt/audit.db의 데이터를 제공하고 있지 않습니다.
      - id: marker
        title: {en: You did not delete the auditor's key, ko: 감사 담당자의 키를 직접 지우지 않았다}
        points: 0
        changed: {key: /audit/started, how: deleted, is: 0}
        says:
          - en: You deleted /audit/started, so its absence no longer proves a restore. Run `labkit reset --task` to try again.
            ko: /audit/started를 직접 지웠으므로 이 키가 없어도 복원했다는 증거가 되지 않습니다. `labkit reset --task`로 다시 해 보세요.
      - id: restored
        title: {en: etcd runs from a restored snapshot, ko: etcd가 복원한 스냅샷으로 실행된다}
        points: 2
        after: [rolled-back, marker]
        eventually: 30s
        cel: "etcd.revision > 1000000000"   # A restore raises the revision by this much.
        says: [{en: etcd still uses its original data directory., ko: etcd가 아직 원래의 데이터 디렉터리를 쓰고 있습니다.}]
      - id: back
        title: {en: db is back, ko: db가 돌아왔다}
        points: 2
        after: [restored]
        eventually: 30s
        resource: *db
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
        eventually: 30s
        resource: &bank {of: {kind: Secret, name: bank}, object: {data: {token: "bank${token}"}}}
        says:
          - {when: "bank == null", objects: &secret {bank: {kind: Secret, name: bank}}, en: There is no Secret bank., ko: Secret bank가 없습니다.}
          - {when: "bank != null", objects: *secret, en: Secret bank does not have the token from the backup., ko: Secret bank의 토큰이 백업에 있는 것과 다릅니다.}
          - {en: The API server cannot read Secret bank., ko: API 서버가 Secret bank를 읽지 못합니다.}
      - id: saved
        title: {en: /opt/new.db uses no other key than current, ko: /opt/new.db에는 current 말고 다른 키가 쓰이지 않았다}
        points: 0
        after: [recovered]
        hint:
          en: A Secret that the API server can read is not necessarily stored under the current key. Old revisions count, too.
          ko: API 서버가 읽을 수 있다고 해서 현재 키로 저장된 것은 아닙니다. 이전 리비전도 마찬가지입니다.
        exec:
          in: {node: master}
          command: >-
            if [ ! -f /opt/new.db ]; then echo missing; elif grep -q '"kind":"Secret"' /opt/new.db; then echo plaintext;
            elif grep -a -o 'k8s:enc:[a-z]*:v1:[^:]*:' /opt/new.db | grep -q -v :current:; then echo other; else echo clean; fi
          output: {equals: clean}
        says:
          - {when: "output.trim() == 'missing'", en: There is no file /opt/new.db on master., ko: master에 /opt/new.db 파일이 없습니다.}
          - {when: "output.trim() == 'plaintext'", en: /opt/new.db contains a Secret in plaintext., ko: /opt/new.db에 평문인 Secret이 있습니다.}
          - {en: /opt/new.db contains a Secret that is encrypted with another key., ko: /opt/new.db에 다른 키로 암호화된 Secret이 있습니다.}
      - id: current
        title: {en: /opt/new.db contains bank and db under the current key, ko: /opt/new.db에 현재 키로 암호화된 bank와 db가 있다}
        points: 4
        after: [saved]
        trial:
          does:
            en: We restored etcd from /opt/new.db, and gave the API server only the key that was named current when this task began.
            ko: /opt/new.db로 etcd를 복원하고, 이 과제를 시작할 때의 키 current만 API 서버에 주었습니다.
          mayFail: true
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
            - *valid
            - id: bank
              title: {en: bank has its token, ko: bank에 토큰이 들어 있다}
              eventually: 30s
              resource: *bank
              says:
                - en: Secret bank is not in the snapshot with its token, or that key cannot decrypt it.
                  ko: 스냅샷에 원래 토큰이 든 Secret bank가 없거나, 그 키로 복호화할 수 없습니다.
            - {id: db, title: {en: db has its password, ko: db에 비밀번호가 들어 있다}, eventually: 30s, resource: *db}
