# yaml-language-server: $schema=../../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: q-pod-report}
title: {en: A report on pods, ko: Pod 보고서}
minutes: 6
cluster:
  preset: basic
  controlPlane: {name: controlplane}
  nodes: {count: 1, names: [node01]}
variants:
  ns: {choice: [fleet, couriers, parcels, freight]}
  account: {choice: [legacy, partner, migration, vendor]}
  first: {integer: [100, 800]}
  shift: {integer: [0, 2]}
  largest: {integer: [1, 9]}
setup:
  - kubectl: create namespace ${ns}
  - kubectl: create serviceaccount ${account} -n ${ns}
  - kubectl: create serviceaccount ${account}-v2 -n ${ns}
  - node:
      name: controlplane
      command:
        - |
          for n in 1 2 3 4 5 6 7 8 9; do
            case $(((n + ${shift}) % 3)) in
              0) account=${account} ;;
              1) account=${account}-v2 ;;
              2) account=default ;;
            esac
            memory=$((100 + n * 370 % 800))Mi
            if [ $n = ${largest} ]; then memory=1Gi; fi
            kubectl create -n ${ns} -f - <<EOF
          apiVersion: v1
          kind: Pod
          metadata: {name: unit-${first}$n}
          spec:
            serviceAccountName: $account
            containers: [{name: main, image: "nginx:1.2$((5 + n / 4))", resources: {requests: {memory: $memory}}}]
          EOF
          done
  - kubectl: wait --for=condition=Ready pods --all -n ${ns}
tasks:
  - id: question
    title: {en: A report on pods, ko: Pod 보고서}
    checks:
      - id: pods
        title: {en: The file names exactly the account's pods, ko: 파일에 그 어카운트의 Pod만 모두 있다}
        points: 2
        exec:
          in: node/controlplane
          command: |
            expected=$(for n in $(seq $((3 - ${shift})) 3 9); do echo unit-${first}$n; done)
            found=$(grep -o 'unit-[0-9]*' /root/pods.txt | sort)
            echo $found
            test "$found" = "$expected"
        says:
          - when: output == ''
            en: /root/pods.txt on controlplane is missing, or names no pod.
            ko: controlplane에 /root/pods.txt가 없거나, 파일에 Pod 이름이 없습니다.
          - en: /root/pods.txt lacks a pod of the account, or names another pod, or one twice.
            ko: /root/pods.txt에 그 어카운트의 Pod가 빠졌거나, 다른 Pod나 중복된 Pod가 있습니다.
      - id: lines
        title: {en: Its lines have the required form and order, ko: 줄의 형식과 순서가 맞다}
        points: 2
        after: [pods]
        exec:
          in: node/controlplane
          command: |
            expected=$(for n in $(seq $((3 - ${shift})) 3 9); do echo unit-${first}$n nginx:1.2$((5 + n / 4)); done)
            cat /root/pods.txt
            test "$(awk 'NF {$1 = $1; print}' /root/pods.txt)" = "$expected"
        says:
          - en: Each line of /root/pods.txt must have only a pod's name and its image, sorted by name and without a header.
            ko: /root/pods.txt의 각 줄에는 Pod의 이름과 이미지만 있어야 하며, 머리글 없이 이름순이어야 합니다.
      - id: largest
        title: {en: The pod with the largest memory request, ko: 메모리 요청량이 가장 큰 Pod}
        points: 2
        answer: {form: {type: object, resource: pods}, equals: "'unit-${first}${largest}'", penalty: 1}
