# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-restarting-pod}
title: {en: A pod that keeps restarting, ko: 계속 재시작되는 Pod}
minutes: 5
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [assembly, painting, welding, shipping]}
  pod: {integer: [1, 3]}
  container: {choice: [intake, engine, output]}
  code: {integer: [3, 78]}
  file: {choice: [limits, routes, recipes, shifts]}
  number: {integer: [11, 99]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: node01
      command:
        - |
          mkdir -p /opt/app
          cat > /opt/app/start <<'EOF'
          echo "starting $1"
          if [ $HOSTNAME/$1 != line-${pod}/${container} ]; then
            echo "warning: optional file extras.conf not found"
            exec sleep infinity
          fi
          sleep 20
          echo "fatal: cannot open ${file}-${number}.conf"
          exit ${code}
          EOF
  - node:
      name: controlplane
      command:
        - |
          for n in 1 2 3; do
            kubectl create -n ${ns} -f - <<EOF
          apiVersion: v1
          kind: Pod
          metadata: {name: line-$n}
          spec:
            volumes: [{name: app, hostPath: {path: /opt/app}}]
            containers:
              - {name: intake, image: "busybox:1.36", command: [sh, /app/start, intake], volumeMounts: [{name: app, mountPath: /app}]}
              - {name: engine, image: "busybox:1.36", command: [sh, /app/start, engine], volumeMounts: [{name: app, mountPath: /app}]}
              - {name: output, image: "busybox:1.36", command: [sh, /app/start, output], volumeMounts: [{name: app, mountPath: /app}]}
          EOF
          done
  - wait: 60s
tasks:
  - id: question
    title: {en: A pod that keeps restarting, ko: 계속 재시작되는 Pod}
    puzzle: true
    checks:
      - id: container
        title: {en: The container that fails, ko: 실패하는 컨테이너}
        points: 2
        answer: {form: {type: text, shape: name}, equals: "'${container}'", penalty: 1}
      - id: code
        title: {en: Its exit code, ko: 종료 코드}
        points: 2
        answer: {form: {type: number}, equals: "int(${code})", penalty: 1}
      - id: file
        title: {en: The file that makes it fail, ko: 실패의 원인인 파일}
        points: 2
        answer: {form: {type: text, shape: name}, equals: "'${file}-${number}.conf'"}
