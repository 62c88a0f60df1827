# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A DaemonSet has taken the ingress controller's host port
  ko: 인그레스 컨트롤러의 호스트 포트를 차지한 DaemonSet
topic: scheduling
level: 2
break:
  - create:
      manifest:
        - {apiVersion: v1, kind: Namespace, metadata: {name: monitoring}}
        - apiVersion: apps/v1
          kind: DaemonSet
          metadata: {name: status-page, namespace: monitoring}
          spec:
            selector: {matchLabels: {app: status-page}}
            template:
              metadata: {labels: {app: status-page}}
              spec:
                terminationGracePeriodSeconds: 1
                containers: [{name: status-page, image: "monitoring/status-page:0.3", ports: [{containerPort: 8080, hostPort: 80}]}]
  - kubectl: scale deployment ingress-nginx-controller -n ingress-nginx --replicas=0
  - kubectl: rollout status daemonset/status-page -n monitoring --timeout=90s
  - kubectl: scale deployment ingress-nginx-controller -n ingress-nginx --replicas=1
repair:
  - kubectl: delete daemonset status-page -n monitoring
right:
  no-host-port:
    - kubectl: >-
        patch deployment ingress-nginx-controller -n ingress-nginx --type=json
        -p '[{"op": "remove", "path": "/spec/template/spec/containers/0/ports/0/hostPort"}]'
hints:
  - en: Nothing accepts the connection at the load balancer's address. Start at the entrance, in the namespace `ingress-nginx`.
    ko: 로드 밸런서의 주소에서 연결을 받는 곳이 없습니다. 진입점인 `ingress-nginx` 네임스페이스부터 확인하세요.
  - en: The scheduler finds no node with a free port. Which pods, in any namespace, have a `hostPort`?
    ko: 스케줄러가 포트가 비어 있는 노드를 찾지 못합니다. 모든 네임스페이스에서 `hostPort`를 쓰는 Pod를 찾아보세요.
explanation:
  en: The DaemonSet `status-page` asked for the host port 80, which only one pod on a node can have. When the ingress controller's pod was replaced, the DaemonSet got the port on the last node, too. Delete the DaemonSet, or take the host port from one of the two. The load balancer does not need it.
  ko: DaemonSet `status-page`가 호스트 포트 80을 요청했는데, 호스트 포트는 노드마다 Pod 하나만 쓸 수 있습니다. 인그레스 컨트롤러의 Pod가 교체되는 사이에 DaemonSet이 마지막 노드의 포트까지 차지했습니다. DaemonSet을 지우거나 둘 중 하나의 호스트 포트를 없애면 됩니다. 로드 밸런서에는 호스트 포트가 필요 없습니다.
find:
  - kubectl describe pods -n ingress-nginx --show-events
  - kubectl get pods -A -o custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,PORT:.spec.containers[*].ports[*].hostPort
