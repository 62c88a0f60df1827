# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: your-own-controller, number: "4.6"}
title: {en: Your own controller, ko: 나만의 컨트롤러 만들기}
minutes: 25
objectives:
  - en: You can explain what a custom resource does without a controller, and what a controller adds.
    ko: 컨트롤러 없는 커스텀 리소스가 무엇을 하는지, 컨트롤러가 무엇을 더하는지 설명할 수 있습니다.
  - en: You can write a short loop that keeps objects in line with a custom resource.
    ko: 커스텀 리소스에 맞게 오브젝트를 유지하는 짧은 루프를 작성할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
variants:
  field: {choice: [theme, host]}
  departed: {choice: [coffee, hats, pets]}
submission:
  allow: [apply, create, replace, delete, patch, scale, request, kubectl, exec, node, fault, heal, stop, start, wait, fastForward, answer]
  continues: ["10933348101711270447", "3261051029081566845"]
setup:
  - apply:
      manifest:
        - apiVersion: apiextensions.k8s.io/v1
          kind: CustomResourceDefinition
          metadata: {name: websites.example.com}
          spec:
            group: example.com
            scope: Namespaced
            names: {kind: Website, plural: websites, singular: website}
            versions:
              - name: v1
                served: true
                storage: true
                schema:
                  openAPIV3Schema:
                    type: object
                    properties:
                      spec: {type: object, required: [replicas], properties: {replicas: {type: integer, minimum: 0}}}
                      status: {type: object, properties: {replicas: {type: integer}}}
                subresources:
                  status: {}
                  scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}
                additionalPrinterColumns:
                  - {name: Replicas, type: integer, jsonPath: .spec.replicas}
        - apiVersion: v1
          kind: ConfigMap
          metadata: {name: controller}
          data:
            controller.sh: |
              while true; do
                kubectl get websites -o go-template='{{range .items}}
              ---
              apiVersion: apps/v1
              kind: Deployment
              metadata:
                name: {{.metadata.name}}
                ownerReferences:
                  - {apiVersion: example.com/v1, kind: Website, name: {{.metadata.name}}, uid: {{.metadata.uid}}}
              spec:
                replicas: {{.spec.replicas}}
                selector: {matchLabels: {website: {{.metadata.name}}}}
                template:
                  metadata: {labels: {website: {{.metadata.name}}}}
                  spec: {containers: [{name: web, image: "nginx:1.27"}]}
              {{end}}' | kubectl apply -f -
                sleep 1
              done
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
        title: {en: The shop Website specifies four replicas, ko: Website shop이 레플리카 4개를 요구한다}
        points: 1
        resource: {of: {kind: Website, name: shop}, object: {spec: {replicas: 4}}}
      - id: deleted
        title: {en: You deleted its Deployment, ko: 그 Deployment를 지웠다}
        points: 1
        changed: {of: {kind: Deployment, namespace: default, name: shop}, how: deleted, through: api}
      - id: repaired
        title: {en: "The Website's Deployment exists again, with four ready replicas", ko: "레플리카 4개가 준비된 Website의 Deployment가 다시 있다"}
        points: 4
        after: [scaled, deleted]
        eventually: 60s
        cel:
          cel: >-
            site != null && web != null && !has(web.metadata.deletionTimestamp)
            && web.metadata.?ownerReferences.orValue([]).exists(r, r.uid == site.metadata.uid)
            && web.spec.replicas == 4 && web.status.?readyReplicas.orValue(0) == 4
          objects: {site: {kind: Website, name: shop}, web: {kind: Deployment, name: shop}}
        says:
          - when: "web == null || has(web.metadata.deletionTimestamp)"
            en: "Nothing has created the Deployment shop again."
            ko: "Deployment shop이 다시 만들어지지 않았습니다."
          - when: "!web.metadata.?ownerReferences.orValue([]).exists(r, r.uid == site.metadata.uid)"
            en: "The Deployment shop is not the one that controller.sh creates: it does not belong to the Website."
            ko: "Deployment shop은 controller.sh가 만드는 것과 다릅니다. Website에 속해 있지 않습니다."
          - en: "The Deployment shop has ${web.status.?readyReplicas.orValue(0)} ready pods, and the Website asks for 4."
            ko: "Website는 4개를 요구하는데, Deployment shop의 준비된 Pod는 ${web.status.?readyReplicas.orValue(0)}개입니다."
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
        trace: {order: [{from: controllerManager/0, kind: DELETE, text: /namespaces/default/deployments/shop}]}
        says:
          - when: "site != null"
            objects: {site: {kind: Website, name: shop}}
            en: "The Website shop still exists."
            ko: "Website shop이 아직 있습니다."
          - when: "web != null"
            objects: {web: {kind: Deployment, name: shop}}
            en: "The Website is gone, but the Deployment shop still exists."
            ko: "Website는 사라졌지만 Deployment shop은 남아 있습니다."
          - en: "There was no Deployment shop left that could disappear with the Website."
            ko: "Website와 함께 사라질 Deployment shop이 없었습니다."
        hint:
          en: "Delete only the Website, while it has the Deployment that controller.sh creates. If the Website is already gone, create it again, and let the script run."
          ko: "controller.sh가 만든 Deployment가 있을 때 Website만 지우세요. Website가 이미 없다면 다시 만들고 스크립트를 실행하세요."
      - id: gone
        title: {en: Neither the Website nor its Deployment exists, ko: Website도 Deployment도 없다}
        points: 2
        after: [by-itself]
        eventually: 60s
        cel:
          cel: "site == null && web == null"
          objects: {site: {kind: Website, name: shop}, web: {kind: Deployment, name: shop}}
        says:
          - when: "site != null"
            en: "The Website shop exists."
            ko: "Website shop이 있습니다."
          - en: "The Deployment shop exists."
            ko: "Deployment shop이 있습니다."
      - id: who
        title: {en: You know who deleted the Deployment, ko: 누가 Deployment를 지웠는지 안다}
        points: 2
        after: [gone]
        answer:
          id: who
          form:
            type: component
            options: [deployment-controller, garbage-collector, kubectl, namespace-controller, replicaset-controller]
            aliases:
              deployment-controller: [Deployment 컨트롤러]
              garbage-collector: [garbage-collector-controller, generic-garbage-collector, GC, 가비지 컬렉터, 가비지 콜렉터]
              replicaset-controller: [ReplicaSet 컨트롤러]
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
        cel:
          cel: "tenants.filter(t, t.?spec.?theme.hasValue() || t.?spec.?host.hasValue()).size() >= 4"
          objects: {tenants: {kind: Tenant, apiVersion: example.com/v1, namespace: mall}}
        says:
          - en: "mall has fewer than four Tenants with a theme or a host."
            ko: "mall에 theme이나 host가 있는 Tenant가 네 개보다 적습니다."
        hint:
          en: "The Tenants are the desired state, so deleting them is no solution. Create them again, or run `labkit reset --task`."
          ko: "Tenant가 곧 원하는 상태이므로 Tenant를 지워서는 해결되지 않습니다. 다시 만들거나 `labkit reset --task`를 실행하세요."
      - id: served
        title: {en: "Each Tenant has the object that it asks for", ko: "모든 Tenant에 필요한 오브젝트가 있다"}
        points: 3
        after: [tenants]
        cel:
          cel: >-
            tenants.size() > 0 && tenants.all(t,
            (!t.?spec.?theme.hasValue() || configMaps.exists(c, c.metadata.name == t.metadata.name && c.?data.?theme.orValue('') == t.spec.theme))
            && (!t.?spec.?host.hasValue()
            || services.exists(s, s.metadata.name == t.metadata.name && s.spec.type == 'ExternalName' && s.spec.externalName == t.spec.host)))
          objects:
            tenants: {kind: Tenant, apiVersion: example.com/v1, namespace: mall}
            configMaps: {kind: ConfigMap, namespace: mall}
            services: {kind: Service, namespace: mall}
        says:
          - when: "tenants.exists(t, t.?spec.?theme.hasValue() && !configMaps.exists(c, c.metadata.name == t.metadata.name && c.?data.?theme.orValue('') == t.spec.theme))"
            en: "The ConfigMap of the Tenant ${tenants.filter(t, t.?spec.?theme.hasValue() && !configMaps.exists(c, c.metadata.name == t.metadata.name && c.?data.?theme.orValue('') == t.spec.theme))[0].metadata.name} is missing, or has another theme."
            ko: "Tenant ${tenants.filter(t, t.?spec.?theme.hasValue() && !configMaps.exists(c, c.metadata.name == t.metadata.name && c.?data.?theme.orValue('') == t.spec.theme))[0].metadata.name}의 ConfigMap이 없거나 theme이 다릅니다."
          - en: "The Service of the Tenant ${tenants.filter(t, t.?spec.?host.hasValue() && !services.exists(s, s.metadata.name == t.metadata.name && s.spec.type == 'ExternalName' && s.spec.externalName == t.spec.host))[0].metadata.name} is missing, or does not lead to its host."
            ko: "Tenant ${tenants.filter(t, t.?spec.?host.hasValue() && !services.exists(s, s.metadata.name == t.metadata.name && s.spec.type == 'ExternalName' && s.spec.externalName == t.spec.host))[0].metadata.name}의 Service가 없거나 다른 호스트를 가리킵니다."
      - id: owned
        title: {en: "Each object will disappear with its Tenant", ko: "Tenant를 지우면 그 오브젝트도 사라지게 되어 있다"}
        points: 3
        after: [served]
        cel:
          cel: >-
            tenants.size() > 0 && tenants.all(t,
            ((t.?spec.?theme.hasValue() ? configMaps : []) + (t.?spec.?host.hasValue() ? services : []))
            .all(o, o.metadata.name != t.metadata.name || has(o.metadata.ownerReferences)
            && o.metadata.ownerReferences.all(r, r.apiVersion == 'example.com/v1' && r.kind == 'Tenant' && r.uid == t.metadata.uid)))
          objects:
            tenants: {kind: Tenant, apiVersion: example.com/v1, namespace: mall}
            configMaps: {kind: ConfigMap, namespace: mall}
            services: {kind: Service, namespace: mall}
        says:
          - en: "If the Tenant ${(configMaps + services).filter(o, tenants.exists(t, t.metadata.name == o.metadata.name) && !has(o.metadata.ownerReferences))[0].metadata.name} were deleted, its object would stay."
            ko: "${(configMaps + services).filter(o, tenants.exists(t, t.metadata.name == o.metadata.name) && !has(o.metadata.ownerReferences))[0].metadata.name} Tenant를 지워도 그 오브젝트는 남습니다."
          - en: "An object has an owner other than its Tenant, or names it with a wrong API version, kind or uid."
            ko: "소유자가 자기 Tenant가 아니거나, 소유자의 API 버전, 종류, uid가 잘못 적힌 오브젝트가 있습니다."
        hint:
          en: "An equal name does not connect two objects. What connected the Deployment to its Website?"
          ko: "이름이 같다고 두 오브젝트가 연결되지는 않습니다. Deployment와 Website는 무엇으로 연결되어 있었나요?"
      - id: tidy
        title: {en: "Nothing is left of former Tenants", ko: "떠난 Tenant의 오브젝트가 남아 있지 않다"}
        points: 1
        after: [served]
        eventually: 10s
        cel:
          cel: >-
            tenants.size() > 0 && !(configMaps + services).exists(o, o.metadata.name == '${departed}'
            || (o.metadata.name in ['bakery', 'books', 'flowers', 'games', 'music', 'shoes']
            || o.?data.?theme.hasValue() || o.?spec.?externalName.hasValue())
            && !tenants.exists(t, t.metadata.name == o.metadata.name))
          objects:
            tenants: {kind: Tenant, apiVersion: example.com/v1, namespace: mall}
            configMaps: {kind: ConfigMap, namespace: mall}
            services: {kind: Service, namespace: mall}
        says:
          - en: "mall still has an object of a Tenant that has left."
            ko: "mall에 이미 떠난 Tenant의 오브젝트가 남아 있습니다."
