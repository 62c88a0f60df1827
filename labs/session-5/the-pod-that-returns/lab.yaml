# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: the-pod-that-returns, number: "5.6"}
title: {en: The pod that comes back, ko: 지워도 돌아오는 Pod}
minutes: 10
objectives:
  - en: You can recognize a static pod, and say what starts, restarts and stops it.
    ko: 정적 Pod를 알아보고, 누가 시작하고 재시작하고 멈추는지 말할 수 있습니다.
  - en: You can change a file on a node that you cannot log in to.
    ko: 로그인할 수 없는 노드의 파일을 고칠 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
submission: {allow: [create, apply, delete, patch, scale, fault, heal, stop, start, wait, fastForward, answer]}
setup:
  # A pod writes the manifest to the kubelet's directory on worker1, and then exits.
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: installer, namespace: kube-system}
        spec:
          nodeName: worker1
          restartPolicy: Never
          containers:
            - name: installer
              image: busybox
              command: [sh, -c, 'echo "$MANIFEST" > /manifests/half-price.yaml']
              env:
                - name: MANIFEST
                  value: |-
                    apiVersion: v1
                    kind: Pod
                    metadata:
                      name: sale
                    spec:
                      containers:
                        - name: shop
                          image: nginx:1.27
              volumeMounts: [{name: manifests, mountPath: /manifests}]
          volumes: [{name: manifests, hostPath: {path: /etc/kubernetes/manifests}}]
  - wait:
      until:
        cel: "sale != null && has(sale.status.phase) && sale.status.phase == 'Running'"
        objects: {sale: {kind: Pod, name: sale-worker1}}
      atMost: 60s
  - delete: {kind: Pod, name: installer, namespace: kube-system, gracePeriodSeconds: 0}
  - wait: 5m
tasks:
  - id: delete
    title: {en: Delete it, ko: 지워 보기}
    hints:
      - afterFailed: deleted
        en: "Run `kubectl delete pod sale-worker1`. If the pod is gone for good because you have already removed its file, `labkit reset` brings it back."
        ko: "kubectl delete pod sale-worker1을 실행하세요. 파일을 먼저 지워서 Pod가 아예 없어졌다면 `labkit reset`으로 처음부터 다시 시작하세요."
      - afterFailed: starts
        en: "Ask the container runtime, not the API server. If you add -a, it also lists containers that have exited."
        ko: "API 서버 말고 컨테이너 런타임에 물어보세요. -a를 붙이면 끝난 컨테이너도 나옵니다."
      - afterFailed: starts
        en: "Each line of `labkit node worker1 -- 'crictl ps -a | grep shop'` is one start."
        ko: "`labkit node worker1 -- 'crictl ps -a | grep shop'`의 한 줄이 시작 한 번입니다."
      - afterFailed: file
        en: "The kubelet on worker1 reads its static pods from a directory under /etc/kubernetes."
        ko: "worker1의 kubelet은 자기만의 Pod를 /etc/kubernetes 아래의 한 디렉터리에서 읽습니다."
      - afterFailed: file
        en: "labkit node worker1 -- ls /etc/kubernetes/manifests"
        ko: "labkit node worker1 -- ls /etc/kubernetes/manifests"
    checks:
      - id: deleted
        title: {en: You deleted the pod, ko: Pod를 지웠다}
        points: 2
        requests: {verb: delete, resource: pods, name: sale-worker1, code: 200}
      - id: starts
        title: {en: You counted how many times the container was started, ko: 컨테이너가 몇 번 시작되었는지 셌다}
        points: 3
        after: [deleted]
        # `crictl stop` is not recorded in a submission, so the graded run has fewer starts.
        live: true
        answer:
          id: starts
          equals:
            cel: "sale != null && has(sale.status.containerStatuses) ? sale.status.containerStatuses[0].restartCount + 1 : started.size() > 0 ? started[0].count : 0"
            objects:
              sale: {kind: Pod, name: sale-worker1}
              started: {kind: Event, fieldSelector: "involvedObject.name=sale-worker1,reason=Started"}
      - id: file
        title: {en: You found the file that brings the pod back, ko: Pod를 되살리는 파일을 찾았다}
        points: 2
        answer: {id: file, oneOf: "['half-price.yaml', '/etc/kubernetes/manifests/half-price.yaml']"}
  - id: stop
    title: {en: End the sale, ko: 할인 끝내기}
    hints:
      - afterFailed: with-a-pod
        en: "Commands that you run directly on a node do not count in this task. `kubectl debug node/worker1` starts a pod that can access the node's files."
        ko: "이 과제에서는 노드에 직접 입력한 명령을 세지 않습니다. `kubectl debug node/worker1`을 쓰면 노드의 파일을 볼 수 있는 Pod가 시작됩니다."
      - afterFailed: gone
        en: "As long as the file exists, the kubelet runs the pod. Remove the file. In the debug pod, it is under /host."
        ko: "파일이 있는 한 kubelet은 Pod를 실행합니다. 파일을 지우세요. 디버그 Pod에서는 /host 아래에 있습니다."
      - afterFailed: gone
        en: "kubectl debug node/worker1 --image=busybox -- rm /host/etc/kubernetes/manifests/half-price.yaml"
        ko: "kubectl debug node/worker1 --image=busybox -- rm /host/etc/kubernetes/manifests/half-price.yaml"
    checks:
      - id: with-a-pod
        title: {en: You started a pod on the node, ko: 노드에 Pod를 보냈다}
        points: 1
        eventually: 20s
        cel:
          # The event outlives the pod.
          cel: "started.exists(e, e.involvedObject.name != 'sale-worker1')"
          objects: {started: {kind: Event, fieldSelector: reason=Started}}
      - id: gone
        title: {en: The sale pod is gone and does not come back, ko: 할인이 끝났고 다시 시작되지 않는다}
        points: 4
        after: [with-a-pod]
        eventually: 30s
        cel:
          # Deleting the pod also makes it disappear for a moment. In that case, however, no container is stopped.
          cel: "sale == null && stopped.size() > 0"
          objects:
            sale: {kind: Pod, name: sale-worker1}
            stopped: {kind: Event, fieldSelector: "involvedObject.name=sale-worker1,reason=Killing"}
