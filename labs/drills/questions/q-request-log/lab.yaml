# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-request-log}
title: {en: A request log, ko: 요청 로그}
minutes: 5
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [payments, refunds, transfers, wallets]}
  app: {choice: [teller, cashier, counter, desk]}
  status: {choice: [500, 502, 503, 504]}
  step: {integer: [11, 19]}
  first: {integer: [1000, 8000]}
  account: {integer: [200, 899]}
setup:
  - kubectl: create namespace ${ns}
  - node:
      name: node01
      command:
        - |
          mkdir -p /opt/app
          cat > /opt/app/server <<'EOF'
          for n in $(seq 60); do
            result=accepted
            if [ $n = ${step} ]; then result=locked; fi
            echo "login account=$((${account} + (n - ${step}) * 3)) result=$result"
          done
          sleep infinity
          EOF
          cat > /opt/app/proxy <<'EOF'
          for n in $(seq 80); do
            status=200
            if [ $((n % 9)) = 0 ]; then status=404; fi
            if [ $((n % ${step})) = 0 ]; then status=${status}; fi
            echo "request=$((${first} + n)) status=$status bytes=$((500 + n % 7))"
          done
          sleep infinity
          EOF
  - apply:
      namespace: ${ns}
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: "${app}"}
        spec:
          volumes: [{name: programs, hostPath: {path: /opt/app}}]
          containers:
            - {name: server, image: "busybox:1.36", command: [sh, /app/server], volumeMounts: &programs [{name: programs, mountPath: /app}]}
            - {name: proxy, image: "busybox:1.36", command: [sh, /app/proxy], volumeMounts: *programs}
  - kubectl: wait --for=condition=Ready pod/${app} -n ${ns}
  - wait: 3s
tasks:
  - id: question
    title: {en: A request log, ko: 요청 로그}
    checks:
      - id: complete
        title: {en: The file has every line with that status, ko: 파일에 그 상태 코드의 줄이 모두 있다}
        points: 2
        exec:
          in: node/controlplane
          command: |
            test -f /root/failed.log || exit 1
            for n in $(seq ${step} ${step} 80); do
              grep -q "request=$((${first} + n)) status=${status} bytes=$((500 + n % 7))" /root/failed.log || echo $n
            done | wc -l
          output: {equals: "0"}
        says:
          - when: output == ''
            en: There is no file /root/failed.log on controlplane.
            ko: controlplane에 /root/failed.log 파일이 없습니다.
          - en: "Lines with that status that are missing or incomplete in /root/failed.log: ${output}."
            ko: "그 상태 코드의 줄 중 /root/failed.log에 없거나 일부만 있는 줄: ${output}개"
      - id: only
        title: {en: It has no other lines, ko: 다른 줄은 없다}
        points: 2
        after: [complete]
        exec: {in: node/controlplane, command: "grep -v status=${status} /root/failed.log | grep . | head -n 1", output: {equals: ""}}
        says:
          - en: "/root/failed.log also has this line: ${output}"
            ko: "/root/failed.log에 다음 줄도 있습니다: ${output}"
      - id: account
        title: {en: The locked account, ko: 잠긴 계정}
        points: 2
        answer: {form: {type: number}, equals: "int(${account})"}
