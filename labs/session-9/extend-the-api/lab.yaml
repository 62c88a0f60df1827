# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: extend-the-api, number: "9.6"}
title: {en: "Extend the API, and keep up with it", ko: API를 확장하고 버전 변화 따라가기}
minutes: 25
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
    showsSetup: true
    checks:
      - id: ordered
        points: 3
        hide: wanted
        has: {of: Delivery/beans, fields: {spec: {product: coffee, kilograms: 5, speed: Express}}}
  - id: define
    checks:
      - id: latte
        points: 2
        has: {of: {apiVersion: cafe.example.com/v1, kind: Drink, name: latte}, fields: {spec: {price: 4}}}
  - id: validate
    checks:
      - id: price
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
    checks:
      - id: routed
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
    setup:
      - apply: setup/archive.yaml
    checks:
      - id: defined
        points: 3
        has:
          of: crd/vouchers.cafe.example.com
          fields: {spec: {scope: "${scope}", names: {kind: Voucher}, versions: [{name: v1, served: true}]}}
      - id: welcome
        points: 2
        after: [defined]
        has: {of: Voucher/welcome, fields: {spec: {percent: 10}}}
      - id: limited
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
