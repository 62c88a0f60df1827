# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: finalizers, number: "4.5"}
title: {en: "Owners, finalizers, garbage", ko: "소유자, 파이널라이저, 가비지 컬렉션"}
minutes: 15
objectives:
  - en: You can explain why a deleted object may still exist, and find out what it is waiting for.
    ko: 삭제한 오브젝트가 왜 남아 있을 수 있는지 설명하고, 무엇을 기다리는지 찾을 수 있습니다.
  - en: You can choose what happens to the dependents of an object that you delete.
    ko: 오브젝트를 지울 때 그에 딸린 오브젝트를 어떻게 할지 고를 수 있습니다.
  - en: You can clean up a namespace that is stuck in Terminating without leaving anything behind.
    ko: Terminating에 머무는 네임스페이스를 아무것도 남기지 않고 정리할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
  images:
    "shop:1": {onSigterm: ignores}
submission: {allow: [create, delete, patch, replace, scale, fault, heal, stop, start, wait, fastForward, answer]}
setup:
  - create:
      manifest:
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: databases.shop.example}
        spec:
          group: shop.example
          scope: Namespaced
          names: {kind: Database, plural: databases, singular: database}
          versions:
            - name: v1
              served: true
              storage: true
              schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
  - create:
      manifest: {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
  - create:
      manifest:
        apiVersion: shop.example/v1
        kind: Database
        metadata: {name: orders, namespace: shop, finalizers: [shop.example/final-backup]}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, namespace: shop, labels: {app: web}}
        spec:
          replicas: 2
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              terminationGracePeriodSeconds: 60
              containers: [{name: web, image: "shop:1"}]
  - wait:
      until:
        cel: "web != null && has(web.status.readyReplicas) && web.status.readyReplicas == 2"
        objects: {web: {kind: Deployment, namespace: shop, name: web}}
      atMost: 60s
tasks:
  - id: owner
    title: {en: "Delete the Deployment, pods first", ko: "Deployment를 Pod부터 지우기"}
    hints:
      - afterFailed: pods-first
        en: "Use `kubectl delete` with `--cascade=foreground`, and then run `labkit clock +70s`, because the pods take a minute to stop. If the Deployment is already gone, recreate it: `kubectl create deployment web -n shop --image=shop:1`. If the namespace is also being deleted, nothing can be created in it, so run `labkit reset` to start over."
        ko: "kubectl delete에 --cascade=foreground를 쓰고 labkit clock +70s를 실행하세요. Pod가 멈추는 데 1분이 걸립니다. Deployment가 이미 사라졌다면 다시 만드세요: `kubectl create deployment web -n shop --image=shop:1`. 네임스페이스까지 지우는 중이라면 그 안에 아무것도 만들 수 없습니다. labkit reset으로 새로 시작하세요."
      - afterFailed: pods-first
        en: "Run `kubectl delete deployment web -n shop --cascade=foreground --wait=false`, and then `labkit clock +70s`."
        ko: "`kubectl delete deployment web -n shop --cascade=foreground --wait=false` 다음에 `labkit clock +70s`를 실행하세요."
      - afterFailed: waits-for
        en: "Scroll up to the output of the command that ends in `head -16`. The answer is the entry under finalizers, exactly as it is written there."
        ko: "터미널을 위로 올려 head -16으로 끝나는 명령의 출력을 보세요. finalizers 아래의 항목을 적힌 그대로 답하면 됩니다."
      - afterFailed: waits-for
        en: "If you missed it, recreate the Deployment and repeat the task: `kubectl create deployment web -n shop --image=shop:1`. The name begins with foreground."
        ko: "놓쳤다면 Deployment를 다시 만들어 되풀이하세요: `kubectl create deployment web -n shop --image=shop:1`. 이름은 foreground로 시작합니다."
    checks:
      - id: pods-first
        title: {en: The pods were deleted before the Deployment, ko: Pod가 Deployment보다 먼저 사라졌다}
        points: 3
        trace:
          order:
            - {kind: DELETED, text: pods shop/web}
            - {kind: DELETED, text: deployments.apps shop/web}
      - id: waits-for
        title: {en: You found the finalizer that delayed the deletion, ko: Deployment를 붙잡아 둔 것을 찾았다}
        points: 2
        after: [pods-first]
        answer: {id: waits-for, equals: "'foregroundDeletion'"}
  - id: stuck
    title: {en: Delete the namespace, ko: 네임스페이스 지우기}
    hints:
      - afterFailed: deleted
        en: "Run `kubectl delete namespace shop --wait=false`, and then `labkit clock +1m`. If you deleted it earlier and created a new shop namespace while this task was still open, delete the new one too, and continue with task 3."
        ko: "kubectl delete namespace shop --wait=false 다음에 labkit clock +1m을 실행하세요. 이미 지웠는데 이 과제가 끝나기 전에 shop을 새로 만들었나요? 그렇다면 새 네임스페이스도 지우고 과제 3부터 이어서 하세요."
      - afterFailed: blocker
        en: "`kubectl describe namespace shop` shows which kind is left. The answer is not the kind, but the name of the only object of that kind. If you have already removed the object, look at the output of the first two commands in the instructions."
        ko: "남은 오브젝트의 종류는 kubectl describe namespace shop에 나옵니다. 답은 종류가 아니라 그 종류인 오브젝트의 이름입니다. 오브젝트를 이미 없앴다면 본문 맨 앞에 있는 두 명령의 출력을 다시 보세요."
      - afterFailed: blocker
        en: "kubectl get databases -n shop"
        ko: "kubectl get databases -n shop"
    checks:
      - id: blocker
        title: {en: You found the object that the namespace is waiting for, ko: 네임스페이스가 기다리는 오브젝트를 찾았다}
        points: 2
        # The form that kubectl prints is accepted, too.
        answer: {id: blocker, oneOf: "['orders', 'database/orders', 'databases/orders', 'database.shop.example/orders', 'databases.shop.example/orders', 'shop/orders']"}
      # A student who has already freed the namespace must have deleted it, too.
      - id: deleted
        title: {en: You asked for the namespace to be deleted, ko: 네임스페이스 삭제를 요청했다}
        points: 1
        after: [blocker]
        cel:
          cel: "shop == null || has(shop.metadata.deletionTimestamp)"
          objects: {shop: {kind: Namespace, name: shop}}
  - id: force
    title: {en: Follow the advice from the Internet, ko: 인터넷에서 찾은 방법 따라 하기}
    hints:
      - afterFailed: ghost
        en: "The Database must keep its finalizer. Remove only the namespace's finalizer, as the instructions show. If the Database is already gone, the end of this task's instructions shows how to recreate it. To skip this task and give up its points: labkit next"
        ko: "Database의 파이널라이저는 그대로 두고, 본문대로 네임스페이스의 파이널라이저만 지우세요. Database가 이미 사라졌다면 본문에서 이 과제의 끝에 나온 방법으로 다시 만드세요. 점수 없이 이 과제를 건너뛰려면: labkit next"
    checks:
      - id: ghost
        title: {en: "The namespace is gone, but the Database still exists", ko: "네임스페이스는 사라졌는데 Database는 남아 있다"}
        points: 2
        cel:
          cel: "shop == null && orders != null"
          objects:
            shop: {kind: Namespace, name: shop}
            orders: {kind: Database, namespace: shop, name: orders}
  - id: clean-up
    title: {en: Clean up, ko: 정리하기}
    hints:
      - afterFailed: clean
        en: "If the orders Database still exists, remove its finalizer with the `kubectl patch` command from the instructions. If the shop namespace is missing, create it first: kubectl create namespace shop"
        ko: "Database orders가 남아 있다면 본문의 kubectl patch로 파이널라이저를 지우세요. 네임스페이스 shop이 없다면 먼저 만드세요: kubectl create namespace shop"
      - afterFailed: clean
        en: "The instructions show both commands: `kubectl create namespace`, and the `kubectl patch` that sets the finalizers to null."
        ko: "두 명령 모두 본문에 있습니다. kubectl create namespace, 그리고 finalizers를 null로 바꾸는 kubectl patch입니다."
    checks:
      - id: clean
        title: {en: A new shop namespace exists without the old Database, ko: 새 네임스페이스 shop이 있고 예전 Database는 없다}
        points: 5
        eventually: 60s
        cel:
          cel: "shop != null && shop.status.phase == 'Active' && orders == null"
          objects:
            shop: {kind: Namespace, name: shop}
            orders: {kind: Database, namespace: shop, name: orders}
