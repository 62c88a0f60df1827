# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: restore-a-snapshot, number: "2.7"}
title: {en: Restore a snapshot, ko: 스냅샷으로 복구하기}
minutes: 20
objectives:
  - en: You can save an etcd snapshot and read individual objects from it.
    ko: etcd의 스냅샷을 뜨고, 그 안에서 오브젝트를 골라 읽을 수 있습니다.
  - en: You can say which objects you have to restore from a backup, and which ones the controllers recreate.
    ko: 백업에서 되살려야 하는 오브젝트와 컨트롤러가 다시 만들어 주는 오브젝트를 구분할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
submission: {allow: [create, apply, replace, patch, delete, scale, fault, heal, stop, start, wait, fastForward]}
setup:
  - create:
      manifest:
        - {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
        - apiVersion: v1
          kind: ConfigMap
          metadata: {name: prices, namespace: shop}
          data: {coffee: "4500"}
        - apiVersion: v1
          kind: Service
          metadata: {name: web, namespace: shop}
          spec: {selector: {app: web}, ports: [{port: 80}]}
        - apiVersion: apps/v1
          kind: Deployment
          metadata: {name: web, namespace: shop, labels: {app: web}}
          spec:
            replicas: 2
            selector: {matchLabels: {app: web}}
            template:
              metadata: {labels: {app: web}}
              spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 2"
        objects: {web: {kind: Deployment, name: web, namespace: shop}}
      atMost: 60s
tasks:
  - id: accident
    title: {en: "Back up, change the price, and delete the namespace", ko: "백업, 변경, 그리고 사고"}
    hints:
      - afterFailed: changed
        en: "Save the snapshot first. Then change the price, and delete the namespace last. If the namespace is already gone, run `labkit reset` to start over."
        ko: "먼저 스냅샷을 뜨고, 그다음 가격을 바꾸고, 마지막에 네임스페이스를 지우세요. 이미 지웠다면 labkit reset으로 새로 시작하세요."
      - afterFailed: gone
        en: "kubectl delete namespace shop"
        ko: "kubectl delete namespace shop"
    checks:
      - id: changed
        title: {en: "The price was changed, and then the namespace was deleted", ko: "가격이 바뀐 다음 네임스페이스가 삭제되었다"}
        points: 1
        trace: {order: [{text: /namespaces/shop/configmaps/prices}, {kind: DELETE, text: /api/v1/namespaces/shop}]}
      - id: gone
        title: {en: The shop namespace is gone, ko: 네임스페이스 shop이 사라졌다}
        points: 1
        after: [changed]
        eventually: 60s
        resource: {of: {kind: Namespace, name: shop}, absent: true}
  - id: recover
    title: {en: Bring the shop back, ko: 가게 되살리기}
    hints:
      - afterFailed: created
        en: "Is the second etcd running? `ETCDCTL_ENDPOINTS=http://127.0.0.1:2379 etcdctl get / --prefix --keys-only` lists the keys in the backup."
        ko: "두 번째 etcd가 실행 중인가요? ETCDCTL_ENDPOINTS=http://127.0.0.1:2379 etcdctl get / --prefix --keys-only로 백업에 있는 키를 볼 수 있습니다."
      - afterFailed: created
        en: "Create the namespace first, then the Deployment: their keys are /registry/namespaces/shop and /registry/deployments/shop/web."
        ko: "네임스페이스를 먼저 만들고 그다음 Deployment를 만드세요. 키는 /registry/namespaces/shop과 /registry/deployments/shop/web입니다."
      - afterFailed: created
        en: 'If you get the error `data-dir "old" exists`, the directory is left over from an earlier attempt. Remove it, or choose another name.'
        ko: 'data-dir "old" exists라고 나오면 전에 만든 디렉터리가 남아 있는 것입니다. 지우거나 다른 이름을 쓰세요.'
      - afterFailed: service
        en: "No controller creates a Service for you. Its key is /registry/services/specs/shop/web."
        ko: "Service를 대신 만들어 주는 컨트롤러는 없습니다. 키는 /registry/services/specs/shop/web입니다."
      - afterFailed: prices
        en: "No controller creates this ConfigMap for you. Its key is /registry/configmaps/shop/prices."
        ko: "이 ConfigMap을 대신 만들어 주는 컨트롤러는 없습니다. 키는 /registry/configmaps/shop/prices입니다."
      - afterFailed: price
        en: "kubectl -n shop get configmap prices -o yaml"
        ko: "kubectl -n shop get configmap prices -o yaml"
    checks:
      # The original shop does not count, so it must have been deleted first.
      - id: created
        title: {en: You recreated the web Deployment, ko: Deployment web을 다시 만들었다}
        points: 1
        requests: {verb: create, resource: deployments.apps, namespace: shop, code: 201}
      - id: web
        title: {en: "The Deployment matches the original, and both pods are ready", ko: "예전과 같고, Pod 두 개가 모두 준비되었다"}
        points: 4
        after: [created]
        eventually: 60s
        resource:
          of: {kind: Deployment, name: web, namespace: shop}
          object:
            spec: {replicas: 2, template: {spec: {containers: [{image: "nginx:1.27"}]}}}
            status: {readyReplicas: 2}
      - id: service
        title: {en: The web Service is back, ko: Service web이 돌아왔다}
        points: 2
        after: [created]
        resource:
          of: {kind: Service, name: web, namespace: shop}
          object: {spec: {selector: {app: web}, ports: [{port: 80}]}}
      - id: prices
        title: {en: The prices ConfigMap is back, ko: ConfigMap prices가 돌아왔다}
        points: 2
        after: [created]
        cel:
          cel: "prices != null && 'coffee' in prices.data"
          objects: {prices: {kind: ConfigMap, name: prices, namespace: shop}}
      - id: price
        title: {en: You know which price was restored, ko: 어떤 가격이 돌아왔는지 안다}
        points: 4
        after: [prices]
        answer:
          id: price
          equals:
            cel: "prices.data.coffee"
            objects: {prices: {kind: ConfigMap, name: prices, namespace: shop}}
