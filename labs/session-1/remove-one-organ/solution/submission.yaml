# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: remove-one-organ
steps:
  - {task: no-controller-manager, stop: controllerManager/0}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-controller-manager, labels: {app: without-controller-manager}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: without-controller-manager}}
          template:
            metadata: {labels: {app: without-controller-manager}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait: 10s
  - start: controllerManager/0
  - wait: 30s
  - {task: no-scheduler, stop: scheduler/0}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-scheduler, labels: {app: without-scheduler}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: without-scheduler}}
          template:
            metadata: {labels: {app: without-scheduler}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait: 10s
  - start: scheduler/0
  - wait: 30s
  - {task: no-kubelet, stop: kubelet/worker1}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-kubelet, labels: {app: without-kubelet}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: without-kubelet}}
          template:
            metadata: {labels: {app: without-kubelet}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait: 10s
  - start: kubelet/worker1
  - wait: 20s
  - {task: no-api-server, stop: apiServer/0}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-api-server, labels: {app: without-api-server}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: without-api-server}}
          template:
            metadata: {labels: {app: without-api-server}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait: 10s
  - start: apiServer/0
  - wait: 20s
  - {task: no-etcd, stop: etcd/etcd1}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: without-etcd, labels: {app: without-etcd}}
        spec:
          replicas: 1
          selector: {matchLabels: {app: without-etcd}}
          template:
            metadata: {labels: {app: without-etcd}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - wait: 10s
  - start: etcd/etcd1
  - wait: 20s
  - task: whole-again
    create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: whole, labels: {app: whole}}
        spec:
          replicas: 3
          selector: {matchLabels: {app: whole}}
          template:
            metadata: {labels: {app: whole}}
            spec: {containers: [{name: nginx, image: nginx}]}
  - task: your-turn
    kubectl: scale deployment frozen --replicas=${running}
  - wait: 10s
  - stop: kubelet/worker1
  - kubectl: scale deployment frozen --replicas=${withNode}
  - wait: 2s
  - stop: scheduler/0
  - kubectl: scale deployment frozen --replicas=${created}
  - wait: 2s
  - stop: controllerManager/0
  - kubectl: scale deployment frozen --replicas=${replicas}
answers:
  without-controller-manager: deployment
  without-scheduler: pending
  without-kubelet: assigned
  without-api-server: nothing
  without-etcd: nothing
equivalent:
  - mutants: [step-2.create.manifest.spec.template.spec.containers.0.image]
    because:
      en: Any image that starts successfully gets stuck at the same step.
      ko: 실행되는 이미지라면 무엇이든 같은 화살표에서 멈춥니다.
  - mutants: [without-step-3]
    because:
      en: A controller manager that has been stopped needs longer than that to become leader again.
      ko: 멈췄던 컨트롤러 매니저는 다시 리더가 되는 데 그보다 오래 걸립니다.
  - mutants: [without-step-15, without-step-18, without-step-20, without-step-23, without-step-25]
    because:
      en: The wait only gives the student time to look; no later step depends on it.
      ko: 기다림은 눈으로 보기 위한 것이고, 그다음 일은 여기에 달려 있지 않습니다.
  - mutants: [without-step-17, without-step-22]
    because:
      en: A failed request leaves nothing behind, so no check can tell whether it was sent.
      ko: 실패한 요청은 아무것도 남기지 않으므로, 요청했는지 나중에 알 수 없습니다.
  - mutants: [decoy.whole-again]
    because:
      en: Any Deployment with three ready pods shows that all components are running.
      ko: Pod 세 개가 준비되기만 하면 어떤 Deployment든 모든 컴포넌트가 동작한다는 증거가 됩니다.
