# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: extend-the-api, number: "9.6"}
title: {en: "Extend the API, and keep up with it", ko: API를 확장하고 버전 변화 따라가기}
minutes: 25
objectives:
  - en: You can find a custom kind in a cluster, look up its fields, and create an object of it.
    ko: 클러스터에서 커스텀 리소스의 종류를 찾고, 필드를 알아내고, 오브젝트를 만들 수 있습니다.
  - en: You can write a CustomResourceDefinition that validates its objects and fills in defaults.
    ko: 오브젝트를 검증하고 기본값을 채우는 CustomResourceDefinition을 작성할 수 있습니다.
  - en: You can move a manifest from a removed API version to the current one.
    ko: 제거된 API 버전의 매니페스트를 현재 버전으로 옮길 수 있습니다.
cluster:
  preset: basic
  nodes: {count: 1}
variants:
  scope: {choice: [Namespaced, Cluster]}
  maximum: {choice: [30, 40, 50]}
setup:
  - apply: {file: deliveries.yaml}
  - kubectl: wait --for=condition=Established crd/deliveries.supply.example.com
  - apply:
      manifest: {apiVersion: supply.example.com/v1, kind: Delivery, metadata: {name: milk}, spec: {product: milk, kilograms: 20}}
tasks:
  - id: find
    title: {en: Use a kind that you have never seen, ko: 처음 보는 종류 사용하기}
    hints:
      - afterFailed: ordered
        en: "`kubectl explain delivery.spec` describes the fields, and `kubectl get delivery milk -o yaml` shows an example. A manifest needs only apiVersion, kind, metadata.name and spec."
        ko: "`kubectl explain delivery.spec`에 필드의 설명이, `kubectl get delivery milk -o yaml`에 예가 나옵니다. 매니페스트에는 apiVersion, kind, metadata.name, spec만 있으면 됩니다."
    checks:
      - id: ordered
        title: {en: The order beans asks for 5 kilograms of coffee on the same day, ko: 주문 beans가 coffee 5킬로그램의 당일 배송을 요청한다}
        points: 3
        has: {of: Delivery/beans, fields: {spec: {product: coffee, kilograms: 5, speed: Express}}}
  - id: define
    title: {en: Define a kind of your own, ko: 새 종류 정의하기}
    hints:
      - afterFailed: latte
        en: "Apply drinks.yaml first. The apiVersion of a drink is the group, a slash and the version: cafe.example.com/v1."
        ko: "drinks.yaml부터 적용하세요. 음료의 apiVersion은 그룹과 버전을 빗금으로 이은 cafe.example.com/v1입니다."
    checks:
      - id: latte
        title: {en: The Drink latte has the price 4, ko: Drink latte의 가격이 4다}
        points: 2
        has: {of: {apiVersion: cafe.example.com/v1, kind: Drink, name: latte}, fields: {spec: {price: 4}}}
  - id: validate
    title: {en: Let the API server check it, ko: API 서버에 검증 맡기기}
    hints:
      - afterFailed: price
        en: "Put minimum next to the type of price. Put `required: [price]` one level higher, next to the properties of spec."
        ko: "minimum은 price의 type 옆에 씁니다. `required: [price]`는 한 단계 위, spec의 properties 옆에 씁니다."
      - afterFailed: size
        en: "Add size beside price, with a type, an enum and a default. Then apply the definition again."
        ko: "price 옆에 size를 추가하고 type, enum, default를 적으세요. 그다음 정의를 다시 적용하세요."
    checks:
      - id: price
        title: {en: A drink needs a price of at least 1, ko: 음료에는 1 이상의 가격이 있어야 한다}
        points: 2
        trial:
          does: {en: "We tried to create drinks with the price 1, with the price 0, and without a price.", ko: "가격이 1인 음료, 0인 음료, 가격이 없는 음료를 만들어 보았습니다."}
          mayFail: true
          steps:
            - create: {manifest: {apiVersion: cafe.example.com/v1, kind: Drink, metadata: {name: test-cheap}, spec: {price: 1}}}
            - create: {manifest: {apiVersion: cafe.example.com/v1, kind: Drink, metadata: {name: test-free}, spec: {price: 0}}}
            - create: {manifest: {apiVersion: cafe.example.com/v1, kind: Drink, metadata: {name: test-no-price}, spec: {}}}
          checks:
            - {has: {of: {apiVersion: cafe.example.com/v1, kind: Drink, name: test-cheap}}, eventually: 1s}
            - {gone: {apiVersion: cafe.example.com/v1, kind: Drink, name: test-free}, eventually: 1s}
            - {gone: {apiVersion: cafe.example.com/v1, kind: Drink, name: test-no-price}, eventually: 1s}
      - id: size
        title: {en: "Its size is small or large, and small by default", ko: "크기는 small이나 large이고, 기본값은 small이다"}
        points: 2
        trial:
          does: {en: "We tried to create drinks without a size, and with the sizes large and huge.", ko: "크기가 없는 음료, large인 음료, huge인 음료를 만들어 보았습니다."}
          mayFail: true
          steps:
            - create: {manifest: {apiVersion: cafe.example.com/v1, kind: Drink, metadata: {name: test-no-size}, spec: {price: 3}}}
            - create: {manifest: {apiVersion: cafe.example.com/v1, kind: Drink, metadata: {name: test-large}, spec: {price: 3, size: large}}}
            - create: {manifest: {apiVersion: cafe.example.com/v1, kind: Drink, metadata: {name: test-huge}, spec: {price: 3, size: huge}}}
          checks:
            - {has: {of: {apiVersion: cafe.example.com/v1, kind: Drink, name: test-no-size}, fields: {spec: {size: small}}}, eventually: 1s}
            - {has: {of: {apiVersion: cafe.example.com/v1, kind: Drink, name: test-large}, fields: {spec: {size: large}}}, eventually: 1s}
            - {gone: {apiVersion: cafe.example.com/v1, kind: Drink, name: test-huge}, eventually: 1s}
  - id: migrate
    title: {en: Leave a removed version, ko: 제거된 버전에서 옮겨 오기}
    hints:
      - afterFailed: routed
        en: "The current version is networking.k8s.io/v1. `kubectl explain ingress.spec.rules.http.paths --recursive` shows the new fields of a path."
        ko: "현재 버전은 networking.k8s.io/v1입니다. `kubectl explain ingress.spec.rules.http.paths --recursive`에 경로의 새 필드가 나옵니다."
      - untilPassed: routed
        en: "serviceName is now service.name, and servicePort is service.port.number. Add `pathType: Prefix` beside the path."
        ko: "serviceName은 service.name으로, servicePort는 service.port.number로 바뀌었습니다. path 옆에 `pathType: Prefix`를 추가하세요."
    checks:
      - id: routed
        title: {en: The Ingress menu sends cafe.example.com/menu and the paths below it to port 80 of menu, ko: Ingress menu가 cafe.example.com/menu와 그 아래 경로를 menu의 80번 포트로 보낸다}
        points: 3
        has:
          of: ingress/menu
          fields:
            spec:
              rules:
                - host: cafe.example.com
                  http:
                    paths:
                      - path: /menu
                        pathType: {$oneOf: [Prefix, ImplementationSpecific]}
                        backend: {service: {name: menu, port: {number: 80}}}
  - id: your-turn
    title: {en: "Your turn: bring the vouchers back", ko: "직접 해 보기: 할인권 되살리기"}
    setup:
      - apply:
          manifest:
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: archive}
            data:
              definition: |
                apiVersion: apiextensions.k8s.io/v1beta1
                kind: CustomResourceDefinition
                metadata:
                  name: vouchers.cafe.example.com
                spec:
                  group: cafe.example.com
                  version: v1
                  scope: ${scope}
                  names:
                    kind: Voucher
                    plural: vouchers
                  validation:
                    openAPIV3Schema:
                      properties:
                        spec:
                          properties:
                            percent:
                              type: integer
                              maximum: ${maximum}
    hints:
      - afterFailed: defined
        en: "Compare the old definition with your drinks.yaml. version has become the list versions, and each of its items has its own schema. A scope cannot be changed, so delete the definition to correct it."
        ko: "예전 정의를 drinks.yaml과 비교하세요. version은 목록 versions가 되었고, 스키마는 그 항목마다 따로 있습니다. scope는 바꿀 수 없으므로 고치려면 정의를 삭제하세요."
      - untilPassed: defined
        en: "In the current version, every level of a schema needs a type, such as `type: object`."
        ko: "현재 버전에서는 스키마의 모든 단계에 `type: object` 같은 type이 필요합니다."
      - afterFailed: limited
        en: "Keep the maximum of the old definition, beside the type of percent."
        ko: "예전 정의의 maximum을 percent의 type 옆에 그대로 두세요."
    explanation:
      en: "A definition is itself an object with an API version, which can be removed. The vouchers are still cafe.example.com/v1: only the way to describe them has changed."
      ko: "정의도 API 버전이 있는 오브젝트이고, 그 버전도 제거될 수 있습니다. 할인권은 여전히 cafe.example.com/v1입니다. 할인권을 정의하는 방법만 바뀌었습니다."
    checks:
      - id: defined
        title: {en: "The kind Voucher has its old group, version and scope", ko: "Voucher의 그룹, 버전, 범위가 예전과 같다"}
        points: 3
        has:
          of: crd/vouchers.cafe.example.com
          fields: {spec: {scope: "${scope}", names: {kind: Voucher}, versions: [{name: v1, served: true}]}}
      - id: welcome
        title: {en: The Voucher welcome gives 10 percent, ko: Voucher welcome이 10퍼센트를 할인한다}
        points: 2
        after: [defined]
        has: {of: Voucher/welcome, fields: {spec: {percent: 10}}}
      - id: limited
        title: {en: The API server enforces the old maximum, ko: API 서버가 예전의 최댓값을 강제한다}
        points: 2
        after: [defined]
        trial:
          does: {en: "We tried to create a voucher with the old maximum, and one with more.", ko: 예전의 최댓값인 할인권과 그보다 큰 할인권을 만들어 보았습니다.}
          mayFail: true
          steps:
            - create: {manifest: {apiVersion: cafe.example.com/v1, kind: Voucher, metadata: {name: test-maximum}, spec: {percent: "${maximum}"}}}
            - {only: {maximum: 30}, create: {manifest: {apiVersion: cafe.example.com/v1, kind: Voucher, metadata: {name: test-more}, spec: {percent: 31}}}}
            - {only: {maximum: 40}, create: {manifest: {apiVersion: cafe.example.com/v1, kind: Voucher, metadata: {name: test-more}, spec: {percent: 41}}}}
            - {only: {maximum: 50}, create: {manifest: {apiVersion: cafe.example.com/v1, kind: Voucher, metadata: {name: test-more}, spec: {percent: 51}}}}
          checks:
            - {has: Voucher/test-maximum, eventually: 1s}
            - {gone: Voucher/test-more, eventually: 1s}
