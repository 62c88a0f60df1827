# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: two-files-same-flags, number: "1.3"}
title: {en: Two files with the same flags, ko: 플래그가 똑같은 파일 두 개}
minutes: 25
objectives:
  - en: You can find the flags of a control plane, whichever way it was installed.
    ko: 어떤 방식으로 설치했든 컨트롤 플레인의 플래그를 찾을 수 있습니다.
  - en: You can change a flag of the API server, and say what restarts it.
    ko: API 서버의 플래그를 바꾸고, 무엇이 API 서버를 재시작하는지 말할 수 있습니다.
cluster:
  preset: basic
  controlPlane: {}
  nodes: {count: 1}
variants:
  cause: {choice: [backup, twice, typo]}
submission:
  continues: ["11774466181597816567", "4073124576922064713"]
setup:
  - apply: {file: bots.yaml}
  - wait:
      until:
        cel: "bots.filter(p, has(p.status.phase) && p.status.phase == 'Running').size() == 3"
        objects: {bots: pods}
      atMost: 60s
  - wait: 12s
tasks:
  - id: files
    title: {en: Compare the files, ko: 파일 비교하기}
    hints:
      - afterFailed: services
        en: "The name of the flag contains \"service\" and \"range\". Both files have it. Include the prefix length, such as /24."
        ko: "이름에 service와 range가 들어 있는 플래그입니다. 두 파일에 모두 있습니다. 범위는 /24처럼 길이까지 써야 합니다."
      - untilPassed: services
        en: "Run `labkit node master -- grep service-cluster-ip-range /etc/kubernetes/manifests/kube-apiserver.yaml`."
        ko: "`labkit node master -- grep service-cluster-ip-range /etc/kubernetes/manifests/kube-apiserver.yaml`을 실행하세요."
      - afterFailed: etcd
        en: "Several flags begin with --etcd. Most name a file, and one has an address."
        ko: "--etcd로 시작하는 플래그가 여러 개 있습니다. 대부분 파일을 가리키고, 하나에만 주소가 있습니다."
      - afterFailed: file
        en: "Ask systemd whether the service is running: labkit node master -- systemctl status kube-apiserver"
        ko: "systemd의 서비스가 실행 중인지 확인해 보세요: labkit node master -- systemctl status kube-apiserver"
    checks:
      - id: services
        title: {en: You found the service address range, ko: Service의 주소 범위를 찾았다}
        points: 2
        answer: {form: {type: text, shape: cidr}, equals: "'10.96.0.0/12'"}
      - id: etcd
        title: {en: You found the address of etcd, ko: etcd의 주소를 찾았다}
        points: 2
        answer:
          form:
            type: text
            pattern: '(?:https?://)?((?:[0-9.]{7,}|localhost)(?::[0-9]+)?)/?'
            expects:
              en: The answer is a URL, such as https://192.0.2.7:443.
              ko: 답은 https://192.0.2.7:443 같은 URL입니다.
          oneOf: ["https://127.0.0.1:2379", 127.0.0.1, "localhost:2379"]
      - id: file
        title: {en: You know which file is in use, ko: 어느 파일이 쓰이는지 안다}
        points: 2
        answer:
          form:
            type: choice
            options: [manifest, unit]
            aliases:
              manifest: [manifests, manifest file, static pod*, kube-apiserver.yaml, /etc/kubernetes/manifests/*, 매니페스트*]
              unit: [units, unit file, systemd*, kube-apiserver.service, /etc/systemd/*, 유닛*]
          equals: "'manifest'"
          penalty: 1
  - id: flag
    title: {en: Find the program, ko: 프로그램 찾기}
    hints:
      - afterFailed: with-a-pod
        en: "`kubectl debug` can create such a pod. Give it node/master, an image and a command."
        ko: "`kubectl debug`로 그런 Pod를 만들 수 있습니다. node/master와 이미지, 명령을 지정하세요."
      - afterFailed: detailed
        en: "Change --v=2 to --v=3 in the file that is in use, and give the kubelet twenty seconds. In the pod, the file's path begins with /host."
        ko: "실제로 쓰이는 파일에서 --v=2를 --v=3으로 바꾸고 kubelet을 20초 기다리세요. Pod 안에서는 파일 경로가 /host로 시작합니다."
      - untilPassed: detailed
        en: "`sed -i s/OLD/NEW/ FILE` replaces a text in a file. To see the whole command, run `labkit task --commands`."
        ko: "`sed -i s/이전/이후/ 파일`은 파일 안의 문자열을 바꿉니다. 전체 명령은 `labkit task --commands`로 볼 수 있습니다."
      - afterFailed: who
        en: "`kubectl logs -n kube-system kube-apiserver-master | grep resp=401` shows the rejected requests. The userAgent field of each line identifies the program."
        ko: "`kubectl logs -n kube-system kube-apiserver-master | grep resp=401`을 실행하면 거부된 요청이 나옵니다. 프로그램 이름은 userAgent에 있습니다."
    checks:
      - id: with-a-pod
        title: {en: You created a pod that mounts the files of master, ko: master의 파일을 마운트하는 Pod를 만들었다}
        points: 1
        sometime: task
        has:
          of: pods -A -l tier!=control-plane --field-selector spec.nodeName=master
          fields: {spec: {volumes: [{hostPath: {path: {$oneOf: [/, {$contains: /etc}]}}}]}}
          count: {atLeast: 1}
      - id: detailed
        title: {en: The API server logs each request, ko: API 서버가 요청을 모두 로그에 남긴다}
        points: 5
        after: [with-a-pod]
        logs: {of: pod/kube-apiserver-master -n kube-system, output: {contains: resp=200}}
      - id: who
        title: {en: You found the program whose requests are rejected, ko: 거부당하는 프로그램을 찾았다}
        points: 3
        after: [detailed]
        answer:
          form: {type: object, resource: pods, namespace: default}
          # Earlier submissions may have the short name.
          oneOf: [review-bot, review]
          penalty: 2
  - id: your-turn
    title: {en: "Your turn: finish a change that went wrong", ko: "직접 해 보기: 잘못된 플래그 변경 바로잡기"}
    setup:
      - node: {name: master, command: ["sed -i /--event-ttl/d /etc/kubernetes/manifests/kube-apiserver.yaml"]}
      - only: {cause: backup}
        node: {name: master, command: ["cp /etc/kubernetes/manifests/kube-apiserver.yaml /etc/kubernetes/manifests/kube-apiserver.yaml.bak"]}
      - only: {cause: twice}
        node: {name: master, command: ["sed -i 's/^    - --secure-port.*/&\\n    - --event-ttl=30m/' /etc/kubernetes/manifests/kube-apiserver.yaml"]}
      - only: {cause: [backup, twice]}
        node: {name: master, command: ["sed -i 's/^    - kube-apiserver$/&\\n    - --event-ttl=24h/' /etc/kubernetes/manifests/kube-apiserver.yaml"]}
      - only: {cause: typo}
        node: {name: master, command: ["sed -i 's/^    - kube-apiserver$/&\\n    - --event-tll=24h/' /etc/kubernetes/manifests/kube-apiserver.yaml"]}
      - wait: 20s
    hints:
      - afterFailed: effective
        en: "Only the running process counts, not what a file says. Is the API server running, and with which flags?"
        ko: "파일의 내용이 아니라 실행 중인 프로세스가 기준입니다. API 서버가 실행 중인가요? 어떤 플래그로 실행되고 있나요?"
      - en: "On master, compare `ps -aux` with the manifest. If the process is missing, `crictl ps -a` lists its container, and `crictl logs ID` shows why it exited."
        ko: "master에서 `ps -aux`의 출력을 매니페스트와 비교하세요. 프로세스가 없다면 `crictl ps -a`로 컨테이너를 찾고 `crictl logs ID`로 종료된 이유를 보세요."
      - en: "In /etc/kubernetes/manifests, run `ls` and `grep event- *`. There must be one file for the API server, with the flag exactly once and spelled correctly. Then run `labkit clock +20s`."
        ko: "/etc/kubernetes/manifests에서 `ls`와 `grep event- *`를 실행하세요. API 서버의 파일은 하나여야 하고, 플래그는 정확한 철자로 한 번만 나와야 합니다. 고친 뒤 `labkit clock +20s`를 실행하세요."
    explanation:
      en: "A misspelled flag stops the API server, a second --event-ttl overrides the first, and a backup in the manifest directory can take the place of the original. You met one of the three. After every change, look at the running process."
      ko: "플래그에 오타가 있으면 API 서버가 시작되지 않고, --event-ttl이 두 번 나오면 뒤의 값이 쓰이며, 매니페스트 디렉터리에 둔 백업은 원본 대신 실행될 수 있습니다. 방금 그중 하나를 겪었습니다. 설정을 바꾼 뒤에는 꼭 실행 중인 프로세스를 확인하세요."
    checks:
      - id: effective
        title: {en: The API server keeps events for 24 hours, ko: API 서버가 이벤트를 24시간 보관한다}
        points: 7
        exec:
          in: node/master
          # If a flag is repeated, its last value counts.
          command: "ps -aux | grep -E '^[^-]*:[0-9]+ kube-apiserver ' | grep -oE ' kube-apiserver |event-ttl[= ][^ ]+' | tail -n 1"
          output: {matches: '^event-ttl[= ](24h(0m)?|1440m|86400s)(0s)?\s*$'}
        says:
          - {when: "output == ''", en: The API server is not running., ko: API 서버가 실행 중이 아닙니다.}
          - en: The API server is running, but does not keep events for 24 hours.
            ko: API 서버가 실행 중이지만 이벤트를 24시간 보관하지는 않습니다.
      - id: tidy
        title: {en: "The next change will take effect, too", ko: 다음 변경도 제대로 적용된다}
        points: 3
        after: [effective]
        exec:
          in: node/master
          # The number of files, or `conflict` if the only file repeats the flag.
          command: >-
            cd /etc/kubernetes/manifests; files=$(grep -ls etcd-servers * | wc -l);
            values=$(grep -hs event-ttl * | sed 's/#.*//' | grep -oE 'event-ttl=[0-9a-z.]+' | wc -l);
            if [ $files -eq 1 ] && [ $values -gt 1 ]; then echo conflict; else echo $files; fi
          output: {equals: "1"}
        says:
          - when: "output == 'conflict'"
            en: The manifest sets --event-ttl more than once.
            ko: 매니페스트에 --event-ttl이 여러 번 나옵니다.
          - en: "${output} files in /etc/kubernetes/manifests define the API server."
            ko: "/etc/kubernetes/manifests에 API 서버를 정의한 파일이 ${output}개 있습니다."
