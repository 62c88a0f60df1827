# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: two-files-same-flags, number: "1.3"}
title: {en: Two files with the same flags, ko: 플래그가 똑같은 파일 두 개}
minutes: 25
cluster:
  preset: basic
  controlPlane: {}
  nodes: {count: 1}
variants:
  cause: {choice: [backup, twice, typo]}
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
    checks:
      - id: services
        points: 2
        answer: {form: {type: text, shape: cidr}, equals: "'10.96.0.0/12'"}
      - id: etcd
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
    checks:
      - id: with-a-pod
        points: 1
        sometime: task
        has:
          of: pods -A -l tier!=control-plane --field-selector spec.nodeName=master
          fields: {spec: {volumes: [{hostPath: {path: {$oneOf: [/, {$contains: /etc}]}}}]}}
          count: {atLeast: 1}
      - id: detailed
        points: 5
        after: [with-a-pod]
        logs: {of: pod/kube-apiserver-master -n kube-system, output: {contains: resp=200}}
      - id: who
        points: 3
        after: [detailed]
        answer:
          form: {type: object, resource: pods, namespace: default}
          # Earlier submissions may have the short name.
          oneOf: [review-bot, review]
          penalty: 2
  - id: your-turn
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
    checks:
      - id: effective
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
        points: 3
        after: [effective]
        hide: facts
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
          - en: A change to the manifest of the API server may still have no effect.
            ko: API 서버의 매니페스트를 바꿔도 여전히 반영되지 않을 수 있습니다.
