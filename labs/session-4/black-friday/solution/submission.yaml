# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-friday
steps:
  - {task: queue, start: controllerManager}
  - fastForward: 1m
  - task: jump
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: toys-by-hand, labels: {app: toys, pod-template-hash: 5557bf46bc}}
        spec: {containers: [{name: nginx, image: "nginx:1.27"}]}
  # The event about the pod reaches the controller manager two seconds later.
  - wait: 5s
  - {task: drain, heal: slow-connection}
  - task: your-turn
    only: {workload: statefulset}
    kubectl: run cache-${lost} -n backend --image=redis:7.2 --labels=app=cache,controller-revision-hash=cache-768db97475
  - task: your-turn
    only: {workload: daemonset}
    kubectl: run cache-by-hand -n backend --image=redis:7.2 --labels=app=cache,controller-revision-hash=968db7c95 --overrides='{"spec":{"nodeName":"worker${lost}"}}'
  - task: your-turn
    start: controllerManager
answers: {seconds: 8, created: 0}
equivalent:
  - mutants: [without-step-2]
    because:
      en: The first check itself waits for the first shop.
      ko: 첫 번째 검사도 첫 쇼핑몰이 열릴 때까지 기다립니다.
  - mutants: [pause.queue, pause.jump]
    because:
      en: The lab is a race against the controller's queue. Its page tells students to stop the clock for a break.
      ko: 컨트롤러의 큐와 경주하는 실습입니다. 쉬려면 시계를 멈추라고 본문에서 안내합니다.
