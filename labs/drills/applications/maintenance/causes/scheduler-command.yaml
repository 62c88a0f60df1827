# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The scheduler's command is misspelled
  ko: 명령에 오타가 있는 스케줄러
topic: control-plane
level: 1
order: 20
break:
  - node: {name: master, command: ["sed -i 's/- kube-scheduler$/- kube-schedular/' /etc/kubernetes/manifests/kube-scheduler.yaml"]}
  - wait: 5s
  - delete: {kind: Pod, labelSelector: app=canary}
repair:
  - node: {name: master, command: [sed -i s/kube-schedular/kube-scheduler/ /etc/kubernetes/manifests/kube-scheduler.yaml]}
  - wait: 20s
wrong:
  bind-by-hand:
    - node:
        name: master
        command:
          - "n=0; for pod in $(kubectl get pods -o name | cut -d / -f 2); do n=$((n + 1)); printf 'apiVersion: v1\\nkind: Binding\\nmetadata: {name: %s}\\ntarget: {name: worker%s}\\n' $pod $n | kubectl create -f -; done"
hints:
  - en: New pods stay pending, without events. Look at the pods in `kube-system`.
    ko: 새 Pod가 이벤트도 없이 `Pending`에 머뭅니다. `kube-system`의 Pod를 살펴보세요.
  - en: A container that has never started has no log. `kubectl describe pod` shows the runtime's error.
    ko: 한 번도 시작하지 못한 컨테이너에는 로그가 없습니다. 런타임의 오류는 `kubectl describe pod`에 나옵니다.
explanation:
  en: The scheduler's manifest named the program `kube-schedular`, which its image does not contain. The runtime could not start the container, so nothing assigned new pods to nodes. Correct the first word of `command`.
  ko: 스케줄러의 매니페스트에 이미지에 없는 프로그램인 `kube-schedular`가 적혀 있었습니다. 런타임이 컨테이너를 시작하지 못해 새 Pod에 노드가 배정되지 않았습니다. `command`의 첫 단어를 고치면 됩니다.
find:
  - kubectl get pods -A
  - kubectl describe pod kube-scheduler-master -n kube-system
