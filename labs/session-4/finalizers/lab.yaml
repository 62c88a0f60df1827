# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: finalizers, number: "4.5"}
title: {en: "Owners, finalizers, garbage", ko: "소유자, 파이널라이저, 가비지 컬렉션"}
minutes: 25
objectives:
  - en: You can explain why a deleted object may still exist, and find out what it is waiting for.
    ko: 삭제한 오브젝트가 왜 남아 있을 수 있는지 설명하고, 무엇을 기다리는지 찾을 수 있습니다.
  - en: You can choose what happens to the dependents of an object that you delete.
    ko: 오브젝트를 지울 때 그에 딸린 오브젝트를 어떻게 할지 고를 수 있습니다.
  - en: You can clean up a namespace that is stuck in Terminating without leaving anything behind.
    ko: Terminating에 머무는 네임스페이스를 아무것도 남기지 않고 정리할 수 있습니다.
cluster:
  preset: basic
  images:
    "shop:1": {onSigterm: ignores}
variants:
  cause: {choice: [finalizer, grace-period]}
  user: {choice: [export, invoices, mailer, taxes]}
submission:
  continues: ["2894922534883135912", "6219612926502830091"]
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
        objects: {web: deployment/web -n shop}
      atMost: 60s
tasks:
  - id: owner
    title: {en: "Delete the Deployment, pods first", ko: "Deployment를 Pod부터 지우기"}
    hints:
      - afterFailed: foreground
        en: "Choose the option from the table. If the Deployment is already gone, recreate it: `kubectl create deployment web -n shop --image=shop:1`. If the namespace is also being deleted, run `labkit reset --task`."
        ko: "표에서 알맞은 옵션을 고르세요. Deployment가 이미 사라졌다면 다시 만드세요: `kubectl create deployment web -n shop --image=shop:1`. 네임스페이스까지 지우는 중이라면 `labkit reset --task`를 실행하세요."
      - afterFailed: pods-first
        en: "The pods take a minute to stop, so advance the clock by 70 seconds. If the Deployment is already gone, recreate it: `kubectl create deployment web -n shop --image=shop:1`. If the namespace is also being deleted, run `labkit reset --task`."
        ko: "Pod가 멈추는 데 1분이 걸리므로 시계를 70초 앞으로 돌리세요. Deployment가 이미 사라졌다면 다시 만드세요: `kubectl create deployment web -n shop --image=shop:1`. 네임스페이스까지 지우는 중이라면 `labkit reset --task`를 실행하세요."
      - afterFailed: waits-for
        en: "Scroll up to the output of the command that ends in `head -16`. The answer is the entry under finalizers, exactly as it is written there."
        ko: "터미널을 위로 올려 head -16으로 끝나는 명령의 출력을 보세요. finalizers 아래의 항목을 적힌 그대로 답하면 됩니다."
      - afterFailed: waits-for
        en: "If you missed it, recreate the Deployment and repeat the task: `kubectl create deployment web -n shop --image=shop:1`."
        ko: "놓쳤다면 Deployment를 다시 만들어 되풀이하세요: `kubectl create deployment web -n shop --image=shop:1`."
    checks:
      - id: foreground
        title: {en: "You told the Deployment to wait for its dependents", ko: "Deployment가 소유한 오브젝트를 기다리도록 지웠다"}
        points: 0
        changed: {of: deployment/web -n shop, how: deleted, to: {metadata: {finalizers: [foregroundDeletion]}}}
      - id: pods-first
        title: {en: The pods were deleted before the Deployment, ko: Pod가 Deployment보다 먼저 사라졌다}
        points: 3
        after: [foreground]
        trace:
          order:
            - {kind: DELETED, text: pods shop/web}
            - {kind: DELETED, text: deployments.apps shop/web}
        says:
          - en: "web still exists, or it disappeared before its pods."
            ko: "web이 아직 있거나, Pod보다 먼저 사라졌습니다."
      - id: waits-for
        title: {en: You found the finalizer that delayed the deletion, ko: Deployment를 붙잡아 둔 것을 찾았다}
        points: 2
        after: [pods-first]
        answer: {form: {type: text, shape: name}, equals: "'foregroundDeletion'"}
  - id: stuck
    title: {en: Delete the namespace, ko: 네임스페이스 지우기}
    hints:
      - afterFailed: deleted
        en: "Add `--wait=false` to `kubectl delete`, or it will wait forever."
        ko: "`kubectl delete`에 `--wait=false`를 붙이세요. 붙이지 않으면 끝없이 기다립니다."
      - afterFailed: blocker
        en: "`kubectl describe namespace shop` shows which kind is left. The answer is not the kind, but the name of the only object of that kind. If you have already removed the object, run `labkit reset --task`."
        ko: "남은 오브젝트의 종류는 kubectl describe namespace shop에 나옵니다. 답은 종류가 아니라 그 종류인 오브젝트의 이름입니다. 오브젝트를 이미 없앴다면 `labkit reset --task`를 실행하세요."
      - afterFailed: blocker
        en: "`kubectl get` also lists custom resources. Give it the kind from the conditions, and `-n shop`."
        ko: "`kubectl get`은 커스텀 리소스도 조회합니다. 컨디션에 나온 종류와 `-n shop`을 지정하세요."
    checks:
      # A student who has already freed the namespace must have deleted it, too.
      - id: deleted
        title: {en: You asked for the namespace to be deleted, ko: 네임스페이스 삭제를 요청했다}
        points: 1
        sometime: task
        any:
          - has: {of: namespace/shop, fields: {status: {phase: Terminating}}}
          - gone: namespace/shop
      - id: blocker
        title: {en: You found the object that the namespace is waiting for, ko: 네임스페이스가 기다리는 오브젝트를 찾았다}
        points: 2
        after: [deleted]
        answer: {form: {type: text, shape: name}, equals: "'orders'"}
  - id: force
    title: {en: Follow the advice from the Internet, ko: 인터넷에서 찾은 방법 따라 하기}
    hints:
      - afterFailed: ghost
        en: "The Database must keep its finalizer. Remove only the namespace's finalizer, as the instructions show. If the Database is already gone, run `labkit reset --task stuck`. To skip this task and give up its points: labkit next"
        ko: "Database의 파이널라이저는 그대로 두고, 본문대로 네임스페이스의 파이널라이저만 지우세요. Database가 이미 사라졌다면 `labkit reset --task stuck`을 실행하세요. 점수 없이 이 과제를 건너뛰려면: labkit next"
    checks:
      - id: ghost
        title: {en: "You removed only the finalizer of the namespace", ko: "네임스페이스의 파이널라이저만 지웠다"}
        points: 2
        all:
          - gone: namespace/shop
          - has: Database/orders -n shop
  - id: clean-up
    title: {en: Clean up, ko: 정리하기}
    hints:
      - afterFailed: clean
        en: "The namespace has to exist before you can change the Database. Then remove its finalizer with `kubectl edit` or `kubectl patch`."
        ko: "네임스페이스가 있어야 Database를 수정할 수 있습니다. 그런 다음 `kubectl edit`이나 `kubectl patch`로 파이널라이저를 지우세요."
      - afterFailed: clean
        en: "`labkit task --commands` shows both commands."
        ko: "두 명령 모두 `labkit task --commands`에 나옵니다."
    checks:
      - id: clean
        title: {en: A new shop namespace exists without the old Database, ko: 새 네임스페이스 shop이 있고 예전 Database는 없다}
        points: 5
        all:
          - has: {of: namespace/shop, fields: {status: {phase: Active}}}
          - has: crd/databases.shop.example
          - gone: Database/orders -n shop
  - id: your-turn
    title: {en: "Your turn: deleted, but still there", ko: "직접 해 보기: 지웠는데 남아 있는 것들"}
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: billing}}}
      - kubectl: run export -n billing --image=nginx:1.27 --labels=team=billing
      - kubectl: run invoices -n billing --image=nginx:1.27 --labels=team=billing
      - kubectl: run mailer -n billing --image=nginx:1.27 --labels=team=billing
      - kubectl: run taxes -n billing --image=nginx:1.27 --labels=team=billing
      - delete: {kind: Pod, namespace: billing, name: "${user}", gracePeriodSeconds: 0}
      - apply:
          manifest:
            - apiVersion: v1
              kind: PersistentVolume
              metadata: {name: archive}
              spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv/archive}}
            - apiVersion: v1
              kind: PersistentVolumeClaim
              metadata: {name: archive, namespace: billing}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            - apiVersion: v1
              kind: Pod
              metadata: {name: "${user}", namespace: billing, labels: {team: billing}}
              spec:
                containers: [{name: "${user}", image: "nginx:1.27", volumeMounts: [{name: data, mountPath: /data}]}]
                volumes: [{name: data, persistentVolumeClaim: {claimName: archive}}]
      - only: {cause: finalizer}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: reports, namespace: billing}
            spec:
              selector: {matchLabels: {app: reports}}
              template:
                metadata: {labels: {app: reports}}
                spec:
                  containers: [{name: reports, image: "nginx:1.27"}]
      - only: {cause: grace-period}
        apply:
          manifest:
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: reports, namespace: billing}
            spec:
              selector: {matchLabels: {app: reports}}
              template:
                metadata: {labels: {app: reports}}
                spec:
                  terminationGracePeriodSeconds: 30000000
                  containers: [{name: reports, image: "shop:1"}]
      - wait:
          until:
            cel: "pods.filter(p, p.status.phase == 'Running').size() >= 5"
            objects: {pods: pods -n billing}
          atMost: 6m
      - only: {cause: finalizer}
        patch: {kind: Pod, namespace: billing, name: reports-0, patch: {metadata: {finalizers: [shop.example/final-backup]}}}
      - kubectl: delete statefulset reports -n billing --cascade=foreground --wait=false
      - kubectl: delete persistentvolumeclaim archive -n billing --wait=false
      - wait: 5s
    hints:
      - en: "Read the finalizers of both objects. Which controller removes each of them, and what is that controller waiting for?"
        ko: "두 오브젝트의 파이널라이저를 읽어 보세요. 각각 어느 컨트롤러가 지우고, 그 컨트롤러는 무엇을 기다리고 있을까요?"
      - en: "Both objects are waiting for a pod. `kubectl describe pvc archive -n billing` names one. The other is already being deleted, and its metadata shows why that takes so long."
        ko: "둘 다 Pod를 기다립니다. 하나는 `kubectl describe pvc archive -n billing`에 나옵니다. 다른 하나는 이미 삭제 중인데, 왜 오래 걸리는지는 그 Pod의 metadata에 있습니다."
      - en: "Delete the pod under Used By. If reports-0 has the finalizer of the uninstalled operator, remove it. If its deletionGracePeriodSeconds is huge, delete it again with `--grace-period=1`."
        ko: "Used By에 나온 Pod를 지우세요. reports-0에 제거된 오퍼레이터의 파이널라이저가 있으면 그것을 지우고, deletionGracePeriodSeconds가 터무니없이 크면 `--grace-period=1`로 다시 삭제하세요."
    explanation:
      en: "The finalizers of both objects worked as intended: the garbage collector waited for reports-0, and the claim was protected because ${user} used it. Follow such a chain to its end, and remove the obstacle there. The controllers then remove their own finalizers."
      ko: "두 오브젝트의 파이널라이저는 제 역할을 하고 있었습니다. 가비지 컬렉터는 reports-0을 기다렸고, 클레임은 ${user} Pod가 쓰고 있어서 보호되었습니다. 기다리는 대상을 끝까지 따라가 거기서 원인을 없애면, 파이널라이저는 컨트롤러가 알아서 지웁니다."
    checks:
      - id: rest
        title: {en: "The other pods in billing were left running", ko: "billing의 나머지 Pod는 그대로 실행 중이다"}
        points: 0
        unchanged:
          of: [pods -n billing]
          except: ["pod/${user} -n billing", pod/reports-0 -n billing, pods -n billing .metadata.labels]
      - id: protected
        title: {en: "The claim was not removed by force", ko: "클레임을 억지로 없애지 않았다"}
        points: 0
        changed: {of: pvc/archive -n billing, how: deleted, through: api, is: 0}
      - id: reports
        points: 5
        after: [rest]
        all:
          - gone: statefulset/reports -n billing
          - gone: pod/reports-0 -n billing
      - id: archive
        title: {en: "archive is gone, and no pod uses it", ko: "archive가 사라졌고 그것을 쓰는 Pod도 없다"}
        points: 5
        after: [rest, protected]
        all:
          - gone: pvc/archive -n billing
          - pods: {of: pods -n billing, uses: pvc/archive, count: 0}
