# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: your-own-controller, number: "4.6"}
title: {en: Your own controller, ko: 나만의 컨트롤러 만들기}
minutes: 15
objectives:
  - en: You can explain what a custom resource does without a controller, and what a controller adds.
    ko: 컨트롤러 없는 커스텀 리소스가 무엇을 하는지, 컨트롤러가 무엇을 더하는지 설명할 수 있습니다.
  - en: You can explain how a short loop creates, scales and repairs a Deployment, and why it does not have to delete anything.
    ko: 몇 줄짜리 루프가 어떻게 생성과 레플리카 수 변경과 복구를 모두 해내는지, 왜 삭제는 하지 않아도 되는지 설명할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 2}
submission: {allow: [apply, create, replace, patch, delete, scale, request, fault, heal, stop, start, wait, fastForward, answer]}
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
        en: "The Website is called shop. If it does not exist, create it with the first command in the instructions. Scale the Website, not its Deployment: kubectl scale website shop --replicas=4"
        ko: "Website의 이름은 shop입니다. 없다면 본문의 첫 번째 명령으로 만드세요. Deployment가 아니라 Website의 레플리카 수를 바꾸세요: kubectl scale website shop --replicas=4"
      - afterFailed: deleted
        en: "Delete the Deployment while the controller is running: kubectl delete deployment shop"
        ko: "컨트롤러가 실행되는 동안 입력하세요: kubectl delete deployment shop"
      - afterFailed: repaired
        en: "Make sure that the controller is running in a separate terminal: sh controller.sh"
        ko: "컨트롤러가 별도의 터미널에서 실행 중인가요? sh controller.sh"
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
        requests: {verb: delete, resource: deployments.apps, name: shop, code: 200}
      - id: repaired
        title: {en: "The Deployment exists again, with four ready replicas", ko: 레플리카 4개가 준비된 Deployment가 다시 있다}
        points: 4
        after: [scaled, deleted]
        eventually: 60s
        resource: {of: {kind: Deployment, name: shop}, object: {spec: {replicas: 4}, status: {readyReplicas: 4}}}
  - id: remove
    title: {en: Delete the Website, ko: Website 지우기}
    hints:
      - afterFailed: gone
        en: "Run `kubectl delete website shop`. If the Deployment still exists after a few seconds, it has no owner. The script controller.sh sets the owner in metadata.ownerReferences."
        ko: "`kubectl delete website shop`. 몇 초가 지나도 Deployment가 남아 있나요? 그렇다면 소유자가 없는 것입니다. controller.sh는 metadata.ownerReferences를 설정합니다."
      - afterFailed: gone
        en: "The garbage collector ignores a Deployment that has no owner. Delete it yourself: kubectl delete deployment shop"
        ko: "소유자가 없는 Deployment는 가비지 컬렉터가 지우지 않습니다. 직접 지우세요: kubectl delete deployment shop"
      - afterFailed: who
        en: "Each request in the timeline ends with its sender in parentheses: labkit timeline --object deployment/shop | grep 'apiServer/0 *DELETE '"
        ko: "타임라인의 요청마다 끝의 괄호 안에 보낸 쪽이 나옵니다: labkit timeline --object deployment/shop | grep 'apiServer/0 *DELETE '"
    checks:
      - id: gone
        title: {en: Neither the Website nor its Deployment exists, ko: Website도 Deployment도 없다}
        points: 2
        eventually: 60s
        cel:
          cel: "site == null && web == null"
          objects: {site: {kind: Website, name: shop}, web: {kind: Deployment, name: shop}}
      - id: who
        title: {en: You know who deleted the Deployment, ko: 누가 Deployment를 지웠는지 안다}
        points: 2
        after: [gone]
        answer: {id: who, oneOf: "['garbage-collector', 'garbage-collector-controller', 'garbage collector']"}
