# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: your-own-controller, number: "4.6"}
title: {en: Your own controller, ko: 나만의 컨트롤러 만들기}
minutes: 25
objectives:
  - en: You can explain what a custom resource does without a controller, and what a controller adds.
    ko: 컨트롤러 없는 커스텀 리소스가 무엇을 하는지, 컨트롤러가 무엇을 더하는지 설명할 수 있습니다.
  - en: You can write a short loop that keeps objects in line with a custom resource.
    ko: 커스텀 리소스에 맞게 오브젝트를 유지하는 짧은 루프를 작성할 수 있습니다.
cluster: basic
variants:
  field: {choice: [theme, host]}
  departed: {choice: [coffee, hats, pets]}
submission:
  continues: ["10933348101711270447", "3261051029081566845"]
setup:
  - apply: {file: websites.yaml}
tasks:
  - id: run
    title: {en: Run the controller, ko: 컨트롤러 실행하기}
    hints:
      - afterFailed: scaled
        en: "The Website is called shop. If it does not exist, create it with the first command in the instructions. `kubectl scale` works for Websites, too. Scale the Website, not its Deployment."
        ko: "Website의 이름은 shop입니다. 없다면 본문의 첫 번째 명령으로 만드세요. `kubectl scale`은 Website에도 쓸 수 있습니다. Deployment가 아니라 Website의 레플리카 수를 바꾸세요."
      - afterFailed: deleted
        en: "Delete the Deployment shop while the controller is running."
        ko: "컨트롤러가 실행되는 동안 Deployment shop을 지우세요."
      - afterFailed: repaired
        en: "Make sure that controller.sh is running in a separate terminal."
        ko: "controller.sh가 별도의 터미널에서 실행 중인지 확인하세요."
      - afterFailed: repaired
        en: "In the controller's terminal, first run `labkit shell`. The script should then print `deployment.apps/shop created`."
        ko: "컨트롤러를 실행하는 터미널에서도 먼저 labkit shell을 실행해야 합니다. 그러면 controller.sh가 deployment.apps/shop created라고 출력합니다."
    checks:
      - id: scaled
        points: 1
        has: {of: Website/shop, fields: {spec: {replicas: 4}}}
      - id: deleted
        points: 1
        changed: {of: deployment/shop, how: deleted, through: api}
      - id: repaired
        title: {en: "The Website's Deployment exists again, with four ready replicas", ko: "레플리카 4개가 준비된 Website의 Deployment가 다시 있다"}
        points: 4
        after: [scaled, deleted]
        of: deployment/shop
        all:
          - runs: {pods: 4}
          - has: {fields: {metadata: {ownerReferences: [{kind: Website, name: shop}]}}}
  - id: remove
    title: {en: Delete the Website, ko: Website 지우기}
    hints:
      - afterFailed: who
        en: "Each request in the timeline ends with its sender in parentheses: labkit timeline --object deployment/shop | grep 'apiServer/0 *DELETE '"
        ko: "타임라인의 요청마다 끝의 괄호 안에 보낸 쪽이 나옵니다: labkit timeline --object deployment/shop | grep 'apiServer/0 *DELETE '"
    checks:
      - id: by-itself
        title: {en: "The Deployment was deleted, but not by you", ko: "직접 지우지 않았는데도 Deployment가 삭제되었다"}
        points: 0
        eventually: 60s
        changed: {of: deployment/shop, how: deleted, through: component}
        hint:
          en: If the Website is already gone, create it again, and let the script run.
          ko: Website가 이미 없다면 다시 만들고 스크립트를 실행하세요.
      - id: gone
        points: 2
        after: [by-itself]
        all:
          - gone: Website/shop
          - gone: deployment/shop
      - id: who
        title: {en: You know who deleted the Deployment, ko: 누가 Deployment를 지웠는지 안다}
        points: 2
        after: [gone]
        answer:
          form:
            type: component
            options: [deployment-controller, garbage-collector, kubectl, namespace-controller, replicaset-controller]
            aliases:
              garbage-collector: [garbage-collector-controller, generic-garbage-collector, GC, 가비지 컬렉터, 가비지 콜렉터]
          equals: "'garbage-collector'"
          penalty: 1
          freeTries: 2
  - id: your-turn
    title: {en: "Your turn: play the controller for Tenants", ko: "직접 해 보기: Tenant의 컨트롤러가 되어 보기"}
    setup:
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: mall}}}
      - apply:
          manifest:
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: tenants.example.com}
            spec:
              group: example.com
              scope: Namespaced
              names: {kind: Tenant, plural: tenants, singular: tenant}
              versions:
                - name: v1
                  served: true
                  storage: true
                  schema:
                    openAPIV3Schema:
                      type: object
                      properties:
                        spec: {type: object, properties: {theme: {type: string}, host: {type: string}}}
      - only: {field: theme}
        apply:
          namespace: mall
          manifest:
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: bakery}, spec: {theme: wheat}}
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: books}, spec: {theme: paper}}
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: flowers}, spec: {theme: rose}}
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: games}, spec: {theme: neon}}
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: music}, spec: {theme: vinyl}}
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: shoes}, spec: {theme: leather}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: books}, data: {theme: plain}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: "${departed}"}, data: {theme: plain}}
      - only: {field: host}
        apply:
          namespace: mall
          manifest:
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: bakery}, spec: {host: bread.example}}
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: books}, spec: {host: read.example}}
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: flowers}, spec: {host: bloom.example}}
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: games}, spec: {host: play.example}}
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: music}, spec: {host: listen.example}}
            - {apiVersion: example.com/v1, kind: Tenant, metadata: {name: shoes}, spec: {host: walk.example}}
            - {apiVersion: v1, kind: Service, metadata: {name: books}, spec: {type: ExternalName, externalName: old.example}}
            - {apiVersion: v1, kind: Service, metadata: {name: "${departed}"}, spec: {type: ExternalName, externalName: old.example}}
    hints:
      - en: "Read a Tenant as YAML, and start from a copy of controller.sh. Leave out `kubectl apply` until the output looks right."
        ko: "Tenant 하나를 YAML로 읽고, controller.sh를 복사해서 시작하세요. 출력이 제대로 나올 때까지는 `kubectl apply`를 빼고 실행해 보세요."
      - en: "Both kubectl commands need `-n mall`. If your objects disappear at once, their owner reference names an owner that does not exist: check its kind and uid."
        ko: "두 kubectl 명령 모두 `-n mall`이 필요합니다. 만든 오브젝트가 곧바로 사라진다면 없는 소유자를 가리키는 것이니 ownerReferences의 kind와 uid를 확인하세요."
      - en: "In the template, use apiVersion v1 and the kind from the table, make the owner a Tenant, and replace the spec with the fields from the table. One old object has no Tenant, so your loop never sees it. Delete it by hand."
        ko: "템플릿에서 apiVersion은 v1, kind는 표의 종류, 소유자는 Tenant로 바꾸고 spec 자리에 표의 필드를 쓰세요. 예전 오브젝트 하나는 Tenant가 없어서 루프가 보지 못하니 직접 지우세요."
    explanation:
      en: "One loop can create the five missing objects, and correct and adopt the one for books. It cannot remove ${departed}, because a loop over the Tenants never sees one that has left. That is why a controller sets the owner when it creates an object."
      ko: "루프 하나로 빠진 오브젝트 다섯 개를 만들고, books의 것은 고쳐서 넘겨받을 수 있습니다. 하지만 Tenant를 순회하는 루프는 이미 떠난 Tenant를 볼 수 없어서 ${departed} 오브젝트는 지우지 못합니다. 컨트롤러가 오브젝트를 만들 때부터 소유자를 적어 두는 이유입니다."
    checks:
      - id: tenants
        title: {en: "At least four Tenants remain", ko: "Tenant가 네 개 이상 남아 있다"}
        points: 0
        has: {of: Tenant -n mall, fields: {spec: {$oneOf: [{theme: {$not: null}}, {host: {$not: null}}]}}, count: {atLeast: 4}}
      - id: served
        title: {en: "Each Tenant has the object that it asks for", ko: "모든 Tenant에 필요한 오브젝트가 있다"}
        points: 3
        after: [tenants]
        cel: >-
          tenants.all(t,
          (!t.?spec.?theme.hasValue() || configMaps.exists(c, c.metadata.name == t.metadata.name && c.?data.?theme == t.spec.?theme))
          && (!t.?spec.?host.hasValue() || services.exists(s, s.metadata.name == t.metadata.name && s.spec.?externalName == t.spec.?host)))
        objects: &mall {tenants: Tenant -n mall, configMaps: configmaps -n mall, services: services -n mall}
        says:
          - en: "A Tenant's object is missing, or has another value."
            ko: "오브젝트가 없거나 그 값이 다른 Tenant가 있습니다."
      - id: owned
        title: {en: "Each object will disappear with its Tenant", ko: "Tenant를 지우면 그 오브젝트도 사라지게 되어 있다"}
        points: 3
        after: [served]
        cel: >-
          tenants.all(t, (configMaps + services).all(o, o.metadata.name != t.metadata.name
          || o.metadata.?ownerReferences.orValue([]).map(r, [r.apiVersion, r.kind, r.uid]) == [[t.apiVersion, t.kind, t.metadata.uid]]))
        objects: *mall
        says:
          - {en: An object does not have its Tenant as its only owner., ko: 자기 Tenant가 유일한 소유자가 아닌 오브젝트가 있습니다.}
      - id: tidy
        title: {en: "Nothing is left of former Tenants", ko: "떠난 Tenant의 오브젝트가 남아 있지 않다"}
        points: 1
        after: [served]
        eventually: 10s
        cel: >-
          (configMaps + services).all(o, o.metadata.name != '${departed}'
          && (!o.?data.?theme.or(o.?spec.?externalName).hasValue() || tenants.exists(t, t.metadata.name == o.metadata.name)))
        objects: *mall
        says:
          - {en: mall still has an object of a Tenant that has left., ko: mall에 떠난 Tenant의 오브젝트가 남아 있습니다.}
