# yaml-language-server: $schema=../../../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: A readiness gate waits for a controller that does not exist
  ko: 존재하지 않는 컨트롤러를 기다리는 readiness 게이트
topic: workloads
level: 3
break:
  - patch: {kind: Deployment, namespace: portal, name: grades, patch: {spec: {template: {spec: {readinessGates: [{conditionType: lb.example.com/registered}]}}}}}
repair:
  - patch: {kind: Deployment, namespace: portal, name: grades, patch: {spec: {template: {spec: {readinessGates: null}}}}}
wrong:
  publish-unready:
    - patch: {kind: Service, namespace: portal, name: grades, patch: {spec: {publishNotReadyAddresses: true}}}
hints:
  - en: A pod shows `1/1` and `Running`, but its Deployment has no ready replica. Compare the pod's conditions `ContainersReady` and `Ready`.
    ko: Pod는 `1/1`, `Running`인데 Deployment에는 준비된 레플리카가 없습니다. Pod의 `ContainersReady` 컨디션과 `Ready` 컨디션을 비교하세요.
  - en: Read the last column of `kubectl get pods -n portal -o wide`. Who would set that condition in this cluster?
    ko: "`kubectl get pods -n portal -o wide`의 마지막 열을 보세요. 이 클러스터에서 그 컨디션은 누가 설정하나요?"
explanation:
  en: The template of `grades` came from a cluster whose load balancer controller sets the condition `lb.example.com/registered` on pods. Here nothing sets it, so the pod never became ready, although its container did, and the Service had no ready endpoint. Remove the readiness gate.
  ko: "`grades`의 템플릿은 로드 밸런서 컨트롤러가 Pod에 `lb.example.com/registered` 컨디션을 설정해 주는 클러스터에서 가져온 것입니다. 여기에는 그런 컨트롤러가 없어서 컨테이너가 준비되어도 Pod는 준비되지 않았고, Service에 준비된 엔드포인트가 없었습니다. readiness 게이트를 지우면 됩니다."
find:
  - kubectl get deployments,pods -n portal -o wide
  - kubectl describe pods -n portal -l app=grades
