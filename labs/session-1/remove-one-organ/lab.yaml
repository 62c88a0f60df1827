# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: remove-one-organ, number: "1.4"}
title: {en: Remove one component at a time, ko: 컴포넌트 하나씩 빼 보기}
minutes: 25
objectives:
  - en: You can say at which step a Deployment gets stuck when a given component is missing.
    ko: 어떤 컴포넌트가 없을 때 Deployment가 어느 화살표에서 멈추는지 말할 수 있습니다.
  - en: You can explain why nothing is lost when the component comes back.
    ko: 컴포넌트가 돌아왔을 때 왜 아무것도 잃지 않는지 설명할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 1}
submission: {allow: [create, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
tasks:
  - id: no-controller-manager
    title: {en: Without the controller manager, ko: 컨트롤러 매니저 없이}
    hints:
      - afterFailed: stuck
        en: "Go through the table from the top, for the time when the controller manager was stopped: was there a Deployment? A ReplicaSet? A pod? The last object that existed is the answer. If you created the Deployment before you stopped the controller manager, delete it and repeat the task."
        ko: "컨트롤러 매니저가 멈춰 있던 때를 기준으로 표의 위에서부터 확인하세요. Deployment가 있었나요? ReplicaSet은? Pod는? 마지막으로 있던 것이 답입니다. 컨트롤러 매니저를 멈추기 전에 Deployment를 만들었다면 지우고 이 과제를 다시 하세요."
      - afterFailed: stuck
        en: "Was the controller manager stopped when you created the Deployment? If not, its pod started immediately. Try again: run `labkit fault stop controllerManager` and `kubectl delete deployment without-controller-manager`, and then recreate the Deployment."
        ko: "컨트롤러 매니저를 멈춘 뒤에 Deployment를 만들었나요? 아니라면 Pod가 바로 실행되었을 것입니다. 다시 해 보세요: labkit fault stop controllerManager, kubectl delete deployment without-controller-manager 다음에 새로 만듭니다."
    checks:
      - id: stuck
        title: {en: Where it got stuck, ko: 멈춘 지점}
        points: 3
        answer:
          id: without-controller-manager
          equals:
            # No answer is correct if the pod started immediately, because then no component was missing.
            cel: >-
              deployment == null ? 'it was never created'
              : sets.size() == 0 || pods.size() == 0
                || timestamp(sets[0].metadata.creationTimestamp) - timestamp(deployment.metadata.creationTimestamp) >= duration('3s')
                ? 'deployment'
              : 'no organ was missing'
            objects:
              deployment: {kind: Deployment, name: without-controller-manager}
              sets: {kind: ReplicaSet, labelSelector: app=without-controller-manager}
              pods: {kind: Pod, labelSelector: app=without-controller-manager}
  - id: no-scheduler
    title: {en: Without the scheduler, ko: 스케줄러 없이}
    hints:
      - afterFailed: stuck
        en: "What does `kubectl get pods -o wide` show under NODE? If there is no pod at all, the controller manager is not active yet: run `labkit clock +20s`. If you created the Deployment before you stopped the scheduler, delete it and repeat the task."
        ko: "kubectl get pods -o wide의 NODE 열을 보세요. Pod가 아예 없다면 컨트롤러 매니저가 아직 일하지 않는 것입니다: `labkit clock +20s`. 스케줄러를 멈추기 전에 Deployment를 만들었다면 지우고 이 과제를 다시 하세요."
      - afterFailed: stuck
        en: "Was the scheduler stopped when you created the Deployment? If not, its pod started immediately. Try again: run `labkit fault stop scheduler` and `kubectl delete deployment without-scheduler`, and then recreate the Deployment."
        ko: "스케줄러를 멈춘 뒤에 Deployment를 만들었나요? 아니라면 Pod가 바로 실행되었을 것입니다. 다시 해 보세요: labkit fault stop scheduler, kubectl delete deployment without-scheduler 다음에 새로 만듭니다."
    checks:
      - id: stuck
        title: {en: Where it got stuck, ko: 멈춘 지점}
        points: 3
        answer:
          id: without-scheduler
          equals:
            # If there is no pod, the controller manager is not active yet.
            cel: >-
              pods.size() == 0 ? 'another organ is missing, too'
              : !has(pods[0].status.conditions) || !pods[0].status.conditions.exists(c, c.type == 'PodScheduled' && c.status == 'True'
                && timestamp(c.lastTransitionTime) - timestamp(pods[0].metadata.creationTimestamp) < duration('3s'))
                ? 'pending'
              : 'no organ was missing'
            objects:
              pods: {kind: Pod, labelSelector: app=without-scheduler}
  - id: no-kubelet
    title: {en: Without the kubelet, ko: kubelet 없이}
    hints:
      - afterFailed: stuck
        en: "Look at NODE, not STATUS, in the output of `kubectl get pods -o wide`. If the pod has no node, the scheduler is not active yet: run `labkit clock +20s`. If you created the Deployment before you stopped the kubelet, delete it and repeat the task."
        ko: "STATUS가 아니라 NODE 열을 보세요: kubectl get pods -o wide. 노드가 없다면 스케줄러가 아직 일하지 않는 것입니다: `labkit clock +20s`. kubelet을 멈추기 전에 Deployment를 만들었다면 지우고 이 과제를 다시 하세요."
      - afterFailed: stuck
        en: "Was the kubelet stopped when you created the Deployment? If not, its pod started immediately. Try again: run `labkit fault stop kubelet/worker1` and `kubectl delete deployment without-kubelet`, and then recreate the Deployment."
        ko: "kubelet을 멈춘 뒤에 Deployment를 만들었나요? 아니라면 Pod가 바로 실행되었을 것입니다. 다시 해 보세요: labkit fault stop kubelet/worker1, kubectl delete deployment without-kubelet 다음에 새로 만듭니다."
    checks:
      - id: stuck
        title: {en: Where it got stuck, ko: 멈춘 지점}
        points: 3
        answer:
          id: without-kubelet
          equals:
            # If the pod has no node, the scheduler is not active yet.
            cel: >-
              pods.size() == 0 || !has(pods[0].status.conditions)
                || !pods[0].status.conditions.exists(c, c.type == 'PodScheduled' && c.status == 'True')
                ? 'another organ is missing, too'
              : !pods[0].status.conditions.exists(ready, ready.type == 'Ready' && ready.status == 'True'
                && pods[0].status.conditions.exists(c, c.type == 'PodScheduled'
                  && timestamp(ready.lastTransitionTime) - timestamp(c.lastTransitionTime) < duration('8s')))
                ? 'assigned'
              : 'no organ was missing'
            objects:
              pods: {kind: Pod, labelSelector: app=without-kubelet}
  - id: no-api-server
    title: {en: Without the API server, ko: API 서버 없이}
    hints:
      - afterFailed: stuck
        en: "Everything goes through the API server. What did kubectl print, and does the Deployment exist once the API server is back? If it does, it was created while the API server was running. Delete it, and repeat the task: kubectl delete deployment without-api-server"
        ko: "모든 요청은 API 서버를 거칩니다. kubectl이 무엇을 출력했나요? API 서버가 돌아온 뒤 Deployment가 있나요? 있다면 API 서버가 실행 중일 때 만든 것입니다. 지우고 이 과제를 다시 하세요: kubectl delete deployment without-api-server"
    checks:
      - id: stuck
        title: {en: Where it got stuck, ko: 멈춘 지점}
        points: 3
        answer:
          id: without-api-server
          equals:
            cel: "deployment == null ? 'nothing' : 'no organ was missing'"
            objects: {deployment: {kind: Deployment, name: without-api-server}}
  - id: no-etcd
    title: {en: Without etcd, ko: etcd 없이}
    hints:
      - afterFailed: stuck
        en: "The API server does not store anything itself. What did kubectl eventually print, and does the Deployment exist once etcd is back? If it does, it was stored while etcd was running. Delete it, and repeat the task: kubectl delete deployment without-etcd"
        ko: "API 서버는 아무것도 직접 보관하지 않습니다. kubectl이 마지막에 무엇을 출력했나요? etcd가 돌아온 뒤 Deployment가 있나요? 있다면 etcd가 실행 중일 때 저장된 것입니다. 지우고 이 과제를 다시 하세요: kubectl delete deployment without-etcd"
    checks:
      - id: stuck
        title: {en: Where it got stuck, ko: 멈춘 지점}
        points: 3
        answer:
          id: without-etcd
          equals:
            cel: "deployment == null ? 'nothing' : 'no organ was missing'"
            objects: {deployment: {kind: Deployment, name: without-etcd}}
  - id: whole-again
    title: {en: With all components running, ko: 다시 온전하게}
    hints:
      - afterFailed: ready
        en: "Run `kubectl create deployment whole --image=nginx --replicas=3`, and then `labkit clock +20s`. `labkit status` shows whether every component is running."
        ko: "kubectl create deployment whole --image=nginx --replicas=3 다음에 `labkit clock +20s`. 모든 컴포넌트가 실행 중인지는 labkit status에 나옵니다."
      - afterFailed: resumed
        en: "The Deployments from the first three tasks must exist. Create the missing one as its task describes, and then run `labkit clock +20s`."
        ko: "처음 세 과제의 Deployment가 모두 있어야 합니다. 빠진 것을 그 과제에 나온 대로 만들고 labkit clock +20s를 실행하세요."
    checks:
      - id: ready
        title: {en: All three replicas are ready, ko: 레플리카 3개 중 3개가 준비된다}
        points: 6
        eventually: 2m
        resource:
          of: {kind: Deployment, name: whole}
          object: {spec: {replicas: 3}, status: {readyReplicas: 3}}
      - id: resumed
        title: {en: The stuck Deployments resumed on their own, ko: 멈춰 있던 것들이 저절로 진행되었다}
        points: 4
        eventually: 2m
        cel:
          cel: "['without-controller-manager', 'without-scheduler', 'without-kubelet'].all(name, deployments.exists(d, d.metadata.name == name && has(d.status.readyReplicas) && d.status.readyReplicas == 1))"
          objects: {deployments: {kind: Deployment, labelSelector: app}}
