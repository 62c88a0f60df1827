# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-file-log}
title: {en: A log in a file, ko: 파일에 쓰는 로그}
minutes: 7
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [telemetry, signing, geocoding, translate]}
  app: {choice: [engine, importer, backend, resolver]}
  file: {choice: [activity, journal, service, output]}
  name: {choice: [stream, forwarder, tailer, reader]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: |
      create -n ${ns} -f -
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: ${app}}
      spec:
        selector: {matchLabels: {app: ${app}}}
        template:
          metadata: {labels: {app: ${app}}}
          spec:
            containers:
              - name: main
                image: busybox:1.36
                command:
                  - sh
                  - -c
                  - mkdir -p /var/log/${app}; while true; do echo "$HOSTNAME is working" >> /var/log/${app}/${file}.log; sleep 5; done
  - kubectl: rollout status deployment/${app} -n ${ns}
tasks:
  - id: question
    title: {en: A log in a file, ko: 파일에 쓰는 로그}
    mayChange: ["deployment/${app} -n ${ns}"]
    checks:
      - id: command
        title: {en: The application's command is unchanged, ko: 애플리케이션의 명령이 그대로이다}
        points: 0
        has:
          of: &deployment deployment/${app} -n ${ns}
          fields:
            spec:
              template:
                spec:
                  containers:
                    - name: main
                      command:
                        - sh
                        - -c
                        - mkdir -p /var/log/${app}; while true; do echo "$HOSTNAME is working" >> /var/log/${app}/${file}.log; sleep 5; done
      - id: runs
        title: {en: The pod runs with the new container, ko: Pod가 새 컨테이너와 함께 실행된다}
        points: 2
        after: [command]
        eventually: 2m
        runs: {of: *deployment, container: {name: "${name}", image: {$contains: "busybox:1.36"}}}
      - id: streams
        title: {en: The container's log shows the lines of the file as they are written, ko: 파일에 기록되는 줄이 그 컨테이너의 로그에 계속 나온다}
        points: 4
        after: [runs]
        eventually: 1m
        logs: {of: "deployment/${app} -n ${ns} -c ${name}", output: {matches: "(?s)(is working.*){3}"}}
