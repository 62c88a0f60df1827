# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: The ReplicaSet controller is turned off
  ko: 꺼져 있는 ReplicaSet 컨트롤러
topic: control-plane
level: 3
order: 21
uses: [controller-manager]
break:
  - node:
      name: master
      command:
        - sed -i 's/^    - kube-controller-manager$/&\n    - --controllers=*,-replicaset-controller/' /etc/kubernetes/manifests/kube-controller-manager.yaml
  - wait: 3s
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
repair:
  - node: {name: master, command: ["sed -i s/,-replicaset-controller// /etc/kubernetes/manifests/kube-controller-manager.yaml"]}
  - wait: 20s
wrong:
  pod-by-hand:
    - kubectl: run frontend -n shop --image=shop/frontend:1.4 --labels=app=frontend --env=BACKEND_URL=http://backend --env=PAYMENT_KEY=demo-7f3a
hints:
  - en: Compare the frontend's ReplicaSet with the pods that exist. Who should notice the difference?
    ko: frontend의 ReplicaSet과 실제 Pod를 비교하세요. 이 차이는 누가 알아차려야 하나요?
  - en: The controller manager runs, but does it run all controllers? Read its flags.
    ko: 컨트롤러 매니저는 실행 중입니다. 컨트롤러도 모두 실행하고 있을까요? 플래그를 읽어 보세요.
explanation:
  en: The flag `--controllers=*,-replicaset-controller` turned off the controller that creates the pods of ReplicaSets. The controller manager looked healthy, but deleted pods were not replaced. Remove `-replicaset-controller` from the list in the manifest.
  ko: "`--controllers=*,-replicaset-controller` 플래그가 ReplicaSet의 Pod를 만드는 컨트롤러를 껐습니다. 컨트롤러 매니저는 정상으로 보였지만 삭제된 Pod가 다시 만들어지지 않았습니다. 매니페스트의 목록에서 `-replicaset-controller`를 빼면 됩니다."
find:
  - kubectl get replicasets,pods -n shop
  - kubectl describe pod kube-controller-manager-master -n kube-system
