# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: clean-up-outside, number: "8.2"}
title: {en: Clean up outside the cluster, ko: 클러스터 밖의 자원 정리하기}
minutes: 60
cluster:
  etcd: {members: 1}
  apiServer: {}
  programs:
    databases: {role: controller, for: Database, skeleton: databases.js}
inputs:
  # The Database beside default/orders has the same name, the same namespace, or neither.
  namespace: {choice: [staging, default, default-2]}
  name: {choice: [orders, orders-2, order]}
  outage: {choice: [none, provider]}
  finalizer: {choice: [billing.example/invoice, shop.example/instance-backup, billing.example/instance]}
setup:
  - create: {file: kinds.yaml}
  - &other-team
    create:
      manifest: {apiVersion: cloud.example/v1, kind: Instance, metadata: {name: db-analytics, labels: {team: analytics}}}
tasks:
  - id: create
    checks:
      - id: once
        points: 5
        trial:
          program: databases
          does:
            en: We created the Databases default/orders and ${namespace}/${name}.
            ko: Database 두 개(default/orders, ${namespace}/${name})를 만들었습니다.
          setup: [*other-team]
          steps:
            - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: "${namespace}"}}}
            - &create-orders
              create: {manifest: {apiVersion: shop.example/v1, kind: Database, metadata: {name: orders}}}
            - create: {manifest: {apiVersion: shop.example/v1, kind: Database, metadata: {name: "${name}", namespace: "${namespace}"}}}
          faults: [crash, lostReply]
          quiet: true
          checks:
            - title: {en: Each Database names its own instance, ko: Database마다 자기 인스턴스가 기록되어 있다}
              eventually: 60s
              all:
                - has: &instances Instance --field-selector metadata.name!=db-analytics
                  says:
                    - en: "The program has created no instance."
                      ko: "프로그램이 인스턴스를 만들지 않았습니다."
                - has: {of: *instances, count: {atMost: 2}}
                  says:
                    - objects: {instances: *instances}
                      en: "The provider bills you for ${instances.size()} instances (${instances.map(i, i.metadata.name)}); expected two, one for each Database."
                      ko: "인스턴스 ${instances.size()}개(${instances.map(i, i.metadata.name)})에 요금이 나가고 있습니다. Database마다 하나씩 두 개여야 합니다."
                - has: {of: *instances, fields: {metadata: {generateName: {$not: null}}}}
                  says:
                    - en: "The program has named an instance itself. The provider chooses the ID: use cloud.create as it is."
                      ko: "프로그램이 인스턴스 이름을 직접 정했습니다. ID는 프로바이더가 정합니다. cloud.create를 그대로 쓰세요."
                - has: {of: Database -A, fields: {status: {instanceId: {$not: null}}}}
                  says:
                    - en: "A Database has no status.instanceId."
                      ko: "status.instanceId가 없는 Database가 있습니다."
                - cel: "[one, other].map(d, d.status.instanceId).sort() == instances.map(i, i.metadata.name).sort()"
                  objects: {one: Database/orders, other: "Database/${name} -n ${namespace}", instances: *instances}
                  says:
                    - when: "one.status.instanceId == other.status.instanceId"
                      en: "default/orders and ${namespace}/${name} share the instance ${one.status.instanceId}; each needs its own."
                      ko: "두 Database(default/orders, ${namespace}/${name})가 같은 인스턴스(${one.status.instanceId})를 씁니다. 각자 하나씩 있어야 합니다."
                    - en: "The Databases name ${one.status.instanceId} and ${other.status.instanceId}, but the program's instances are ${instances.map(i, i.metadata.name)}."
                      ko: "Database에 기록된 ID는 ${one.status.instanceId}, ${other.status.instanceId}인데, 프로그램의 인스턴스는 ${instances.map(i, i.metadata.name)}입니다."
            - &analytics
              title: {en: The instance of the other team is left alone, ko: 다른 팀의 인스턴스는 그대로 있다}
              changed: {of: Instance/db-analytics, how: deleted, is: 0}
              says:
                - en: "The program has deleted db-analytics, which belongs to another team."
                  ko: "프로그램이 다른 팀의 인스턴스인 db-analytics를 지웠습니다."
  - id: delete
    checks:
      - id: deleted
        points: 5
        trial:
          program: databases
          does:
            en: We created the Database orders, gave your program 2 minutes to create its instance, and deleted the Database. In some runs, the provider then answered 429 for 2 seconds.
            ko: Database orders를 만들고, 프로그램이 인스턴스를 만들 때까지 최대 2분을 기다린 뒤 Database를 지웠습니다. 일부 실행에서는 그 뒤 2초 동안 프로바이더가 429로 응답했습니다.
          setup: [*other-team]
          # If a wait times out, the checks say why.
          mayFail: true
          steps:
            - *create-orders
            - &wait-for-id
              wait:
                until: {cel: "orders != null && orders.?status.?instanceId.orValue('') != ''", objects: {orders: Database/orders}}
                atMost: 2m
            - wait: 2s
            - only: &outage {outage: provider}
              fault: {id: busy, api: {target: program/databases, effect: tooManyRequests, resource: instances}}
            - &delete-orders
              delete: {kind: Database, name: orders}
            - {only: *outage, fastForward: 2s}
            - {only: *outage, heal: busy}
          faults: [downtime, serverError, tooManyRequests, lostRequest]
          checks:
            - &created
              title: {en: The Database gets an instance, ko: Database에 인스턴스가 생긴다}
              changed: {of: Instance, how: created}
              says:
                - en: "orders never got an instance."
                  ko: "orders에 인스턴스가 생기지 않았습니다."
            - &nothing-left
              title: {en: The Database and its instance are gone, ko: Database와 인스턴스가 모두 사라졌다}
              eventually: 60s
              all: [gone: Database/orders, gone: *instances]
              says:
                - when: "orders == null"
                  objects: &objects {orders: Database/orders, instances: *instances}
                  en: "The Database is gone, but the provider still bills you for ${instances.map(i, i.metadata.name)}."
                  ko: "Database는 사라졌는데 인스턴스(${instances.map(i, i.metadata.name)})에는 계속 요금이 나갑니다."
                - when: "instances.size() == 0"
                  objects: *objects
                  en: "No instance is left, but orders still waits for the finalizer ${orders.metadata.finalizers}."
                  ko: "남은 인스턴스가 없는데도 orders가 아직 파이널라이저(${orders.metadata.finalizers})를 기다립니다."
                - objects: *objects
                  en: "orders has a deletionTimestamp, but it still has its finalizer and the instance ${instances.map(i, i.metadata.name)}."
                  ko: "orders에 deletionTimestamp가 있는데 파이널라이저와 인스턴스(${instances.map(i, i.metadata.name)})가 그대로 있습니다."
            - *analytics
      - id: short-lived
        points: 5
        after: [deleted]
        trial:
          program: databases
          does:
            en: We created the Database orders, and deleted it half a second later.
            ko: Database orders를 만들고 0.5초 뒤에 지웠습니다.
          setup: [*other-team]
          # A crashed program restarts after a second, so the deletion falls into that gap.
          steps: [*create-orders, wait: 500ms, *delete-orders]
          faults: [crash]
          checks: [*nothing-left, *analytics]
  - id: share
    checks:
      - id: others
        points: 5
        trial:
          program: databases
          does:
            en: We created orders with the finalizer audit.example/log, added ${finalizer} 2 seconds later, gave your program time to create the instance, and deleted orders.
            ko: 파이널라이저 audit.example/log가 있는 orders를 만들고, 2초 뒤에 ${finalizer} 파이널라이저를 추가하고, 프로그램이 인스턴스를 만들 시간을 준 뒤 orders를 지웠습니다.
          setup: [*other-team]
          mayFail: true
          steps:
            - &create-audited
              create:
                manifest: {apiVersion: shop.example/v1, kind: Database, metadata: {name: orders, finalizers: [audit.example/log]}}
            - wait: 2s
            - kubectl: >-
                patch database orders --type=json
                -p '[{"op": "add", "path": "/metadata/finalizers/-", "value": "${finalizer}"}]'
            - *wait-for-id
            - wait: 2s
            - *delete-orders
          faults: [pause]
          quiet: true
          checks:
            - *created
            - title: {en: The program adds a finalizer of its own, ko: 프로그램이 자기 파이널라이저를 추가한다}
              sometime: task
              cel: "orders != null && orders.metadata.?finalizers.orValue([]).exists(f, !(f in ['audit.example/log', '${finalizer}']))"
              objects: *objects
              says:
                - en: "orders never had a finalizer of your program. The others can remove theirs before the instance is deleted."
                  ko: "orders에 프로그램의 파이널라이저가 붙은 적이 없습니다. 다른 컨트롤러는 인스턴스가 지워지기 전에 자기 파이널라이저를 제거할 수 있습니다."
            - title: {en: Only the two other finalizers are left, ko: 다른 파이널라이저 두 개만 남았다}
              eventually: 2m
              of: Database/orders
              all:
                - has: Database/orders
                  says:
                    - en: "orders is gone, although audit and billing never removed their finalizers. The program has removed them."
                      ko: "audit과 billing이 파이널라이저를 제거하지 않았는데 orders가 사라졌습니다. 프로그램이 제거한 것입니다."
                - has: {fields: {metadata: {finalizers: [audit.example/log]}}}
                  says:
                    - en: "orders has lost the finalizer audit.example/log."
                      ko: "orders에서 파이널라이저 audit.example/log가 없어졌습니다."
                - has: {fields: {metadata: {finalizers: ["${finalizer}"]}}}
                  says:
                    - en: "orders has lost the finalizer ${finalizer}, which belongs to another controller."
                      ko: "orders에서 다른 컨트롤러의 파이널라이저(${finalizer})가 없어졌습니다."
                - gone: *instances
                  says:
                    - objects: *objects
                      en: "orders is being deleted, but its instance ${instances.map(i, i.metadata.name)} still exists. Delete it without waiting for the other finalizers."
                      ko: "orders는 삭제 중인데 인스턴스(${instances.map(i, i.metadata.name)})가 아직 남아 있습니다. 다른 파이널라이저를 기다리지 말고 지우세요."
                - has: {fields: {metadata: {finalizers: {$exactly: [audit.example/log, "${finalizer}"]}}}}
  - id: retain
    checks:
      - id: same-name
        points: 3
        trial:
          program: databases
          does:
            en: We created and deleted a Database orders with the policy Retain, and then another orders with the policy Delete. We deleted the first as soon as it had its instance, so both can be created in the same second.
            ko: 정책이 Retain인 Database orders를 만들었다 지우고, 이어서 정책이 Delete인 orders를 만들었다 지웠습니다. 첫 번째 orders는 인스턴스가 생기자마자 지웠으므로 둘의 생성 시각이 초 단위까지 같을 수 있습니다.
          setup: [*other-team]
          mayFail: true
          steps:
            - &create-retained
              create:
                manifest: {apiVersion: shop.example/v1, kind: Database, metadata: {name: orders}, spec: {deletionPolicy: Retain}}
            - *wait-for-id
            # Without a wait here, both Databases get the same creationTimestamp.
            - *delete-orders
            - &wait-until-gone
              wait: {until: {cel: "orders == null", objects: {orders: Database/orders}}, atMost: 60s}
            # The mark tells the first instance from the second.
            - kubectl: annotate instances --field-selector=metadata.name!=db-analytics cloud.example/data=old
            - *create-orders
            - *wait-for-id
            - wait: 2s
            - *delete-orders
          faults: [staleCache]
          checks:
            - *created
            - title: {en: The first Database disappears, ko: 첫 번째 Database가 사라진다}
              changed: {of: Database/orders, how: deleted}
              says:
                - en: "The first orders never disappeared: it still has a finalizer."
                  ko: "첫 번째 orders가 사라지지 않았습니다. 파이널라이저가 남아 있습니다."
            - title: {en: Its instance stays, ko: 그 인스턴스는 남는다}
              changed: {of: Instance, how: updated, to: &marked {metadata: {annotations: {cloud.example/data: old}}}}
              says:
                - en: "The instance of the first orders was deleted, although the policy was Retain."
                  ko: "정책이 Retain인데도 첫 번째 orders의 인스턴스가 지워졌습니다."
            - &unused
              title: {en: The second Database never names the retained instance, ko: 두 번째 Database는 남겨 둔 인스턴스를 가리키지 않는다}
              throughout: task
              cel: >-
                orders == null || orders.spec.deletionPolicy == 'Retain' || !instances.exists(i,
                i.metadata.name == orders.?status.?instanceId.orValue('') && 'cloud.example/data' in i.metadata.?annotations.orValue({}))
              objects: *objects
              says:
                - en: "The status of the second orders named ${orders.status.instanceId}, which is the retained instance of the first orders. The two can have the same name and creationTimestamp."
                  ko: "두 번째 orders의 status에 첫 번째 orders가 남긴 인스턴스(${orders.status.instanceId})가 기록되었습니다. 둘은 이름도 creationTimestamp도 같을 수 있습니다."
            - title: {en: The second Database gets a new instance, ko: 두 번째 Database에는 새 인스턴스가 생긴다}
              sometime: task
              cel: >-
                orders != null && orders.spec.deletionPolicy == 'Delete' && instances.exists(i,
                i.metadata.name == orders.?status.?instanceId.orValue('') && !('cloud.example/data' in i.metadata.?annotations.orValue({})))
              objects: *objects
              says:
                - en: "The status of the second orders never named a new instance."
                  ko: "두 번째 orders의 status에 새 인스턴스가 기록되지 않았습니다."
            - title: {en: Only the retained instance is left, ko: 남겨 둔 인스턴스만 남았다}
              eventually: 60s
              all:
                - has: {of: *instances, fields: *marked, count: {atLeast: 1}}
                  says:
                    - en: "The program has deleted the retained instance of the first orders."
                      ko: "첫 번째 orders가 남긴 인스턴스를 프로그램이 지웠습니다."
                - gone: Database/orders
                - has: {of: *instances, count: 1}
      - id: switched
        points: 1
        after: [same-name]
        trial:
          program: databases
          does:
            en: We switched the Database notes from Retain to Delete while your program was running, and deleted it. While your program was down, we then switched orders from Delete to Retain and drafts from Retain to Delete, and deleted both. orders also had the finalizer audit.example/log.
            ko: 프로그램이 실행 중일 때 Database notes를 Retain에서 Delete로 바꾸고 지웠습니다. 그다음 프로그램이 내려가 있는 동안 orders는 Delete에서 Retain으로, drafts는 Retain에서 Delete로 바꾸고 둘 다 지웠습니다. orders에는 파이널라이저 audit.example/log도 있었습니다.
          setup: [*other-team]
          mayFail: true
          steps:
            - create:
                manifest: {apiVersion: shop.example/v1, kind: Database, metadata: {name: notes}, spec: {deletionPolicy: Retain}}
            - wait:
                until: {cel: "notes.?status.?instanceId.orValue('') != ''", objects: {notes: Database/notes}}
                atMost: 2m
            - kubectl: annotate instances --field-selector=metadata.name!=db-analytics cloud.example/database=notes
            - patch: {kind: Database, name: notes, type: merge, patch: {spec: {deletionPolicy: Delete}}}
            - wait: 2s
            - delete: {kind: Database, name: notes}
            - wait: {until: {cel: "notes == null", objects: {notes: Database/notes}}, atMost: 60s}
            - *create-audited
            - *wait-for-id
            - kubectl: annotate instances --field-selector=metadata.name!=db-analytics cloud.example/data=old
            - create:
                manifest: {apiVersion: shop.example/v1, kind: Database, metadata: {name: drafts}, spec: {deletionPolicy: Retain}}
            - wait:
                until: {cel: "drafts.?status.?instanceId.orValue('') != ''", objects: {drafts: Database/drafts}}
                atMost: 2m
            - wait: 2s
            - fault: {id: down, kill: program/databases}
            - patch: {kind: Database, name: orders, type: merge, patch: {spec: {deletionPolicy: Retain}}}
            - patch: {kind: Database, name: drafts, type: merge, patch: {spec: {deletionPolicy: Delete}}}
            - *delete-orders
            - delete: {kind: Database, name: drafts}
            - heal: down
          quiet: true
          checks:
            - title: {en: The instance of notes is deleted, ko: notes의 인스턴스가 지워진다}
              has: {of: *instances, fields: {metadata: {annotations: {cloud.example/database: notes}}}, count: 0}
              says:
                - en: "The policy of notes was Delete when it was deleted, but its instance still exists. Does your program remember an earlier policy?"
                  ko: "notes를 지울 때 정책은 Delete였는데 인스턴스가 남아 있습니다. 프로그램이 예전 정책을 기억하고 있지 않나요?"
            - title: {en: Only the instance of orders is left, ko: orders의 인스턴스만 남았다}
              eventually: 60s
              all:
                - has: {of: *instances, fields: *marked, count: {atLeast: 1}}
                  says:
                    - en: "The program has deleted the instance of orders, although the policy was Retain by then."
                      ko: "정책이 이미 Retain으로 바뀌었는데도 프로그램이 orders의 인스턴스를 지웠습니다."
                - gone: Database/drafts
                - has: {of: *instances, count: 1}
                  says:
                    - en: "drafts is gone, and its policy was Delete by then, but the provider still bills you for its instance."
                      ko: "drafts는 정책이 Delete로 바뀐 뒤에 사라졌는데 그 인스턴스에는 계속 요금이 나갑니다."
            - title: {en: orders waits only for audit, ko: orders는 audit만 기다린다}
              eventually: 60s
              has: {of: Database/orders, fields: {metadata: {finalizers: {$exactly: [audit.example/log]}}}}
              says:
                - when: "orders == null"
                  objects: *objects
                  en: "orders is gone, although audit never removed its finalizer. The program has removed it."
                  ko: "audit이 파이널라이저를 제거하지 않았는데 orders가 사라졌습니다. 프로그램이 제거한 것입니다."
      - id: successor
        points: 1
        after: [same-name]
        trial:
          program: databases
          does:
            en: >-
              While your program's writes to Databases took 3 seconds, we removed the finalizers of orders by hand, deleted it, and
              created a second orders. Later, the cache got the changes of Databases 5 seconds late. We deleted the second orders,
              and labeled it while it waited. As soon as it was gone, we created a third with the finalizer audit.example/log.
            ko: >-
              프로그램의 Database 쓰기가 3초씩 걸리는 동안 orders의 파이널라이저를 직접 제거해서 지우고, 두 번째 orders를 만들었습니다.
              나중에는 Database의 변경이 캐시에 5초 늦게 도착하게 했습니다. 두 번째 orders를 지우고, 삭제를 기다리는 동안 레이블을
              붙였습니다. 그것이 사라지자마자 파이널라이저 audit.example/log가 있는 세 번째 orders를 만들었습니다.
          setup: [*other-team]
          mayFail: true
          steps:
            - fault: {id: slow, api: {target: program/databases, effect: delay, resource: databases, by: 3s}}
            - *create-retained
            - wait: {until: {cel: "instances.size() > 0", objects: {instances: *instances}}, atMost: 2m}
            # The write of the status is now on its way.
            - wait: 1s
            - kubectl: annotate instances --field-selector=metadata.name!=db-analytics cloud.example/data=old
            - patch: {kind: Database, name: orders, type: merge, patch: {metadata: {finalizers: null}}}
            - *delete-orders
            - *create-orders
            - wait: 3s
            - heal: slow
            - *wait-for-id
            - wait: 2s
            - fault: {id: stale, staleCache: {target: program/databases, by: 5s}}
            - *delete-orders
            # The label causes one more call for the first orders, when the second already exists.
            - wait: 2s
            - kubectl: label database orders team=shop
            - *wait-until-gone
            - *create-audited
          checks:
            - *unused
            - title: {en: The third Database keeps the finalizer of audit, ko: 세 번째 Database에 audit의 파이널라이저가 남아 있다}
              has: {of: Database/orders, fields: {metadata: {finalizers: [audit.example/log]}}}
              says:
                - en: "The third orders has lost the finalizer audit.example/log."
                  ko: "세 번째 orders에서 파이널라이저 audit.example/log가 없어졌습니다."
