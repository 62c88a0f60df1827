# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: extend-the-api
steps:
  - task: find
    apply:
      manifest: {apiVersion: supply.example.com/v1, kind: Delivery, metadata: {name: beans}, spec: {product: coffee, kilograms: 5, speed: Express}}
  - task: define
    apply:
      manifest:
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: drinks.cafe.example.com}
        spec:
          group: cafe.example.com
          scope: Namespaced
          names: {kind: Drink, plural: drinks}
          versions:
            - name: v1
              served: true
              storage: true
              schema:
                openAPIV3Schema:
                  type: object
                  properties:
                    spec:
                      type: object
                      properties: {price: {type: integer}}
  - apply: {manifest: {apiVersion: cafe.example.com/v1, kind: Drink, metadata: {name: latte}, spec: {price: 4}}}
  - task: validate
    apply:
      manifest:
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: drinks.cafe.example.com}
        spec:
          group: cafe.example.com
          scope: Namespaced
          names: {kind: Drink, plural: drinks}
          versions:
            - name: v1
              served: true
              storage: true
              schema:
                openAPIV3Schema:
                  type: object
                  properties:
                    spec:
                      type: object
                      required: [price]
                      properties:
                        price: {type: integer, minimum: 1}
                        size: {type: string, enum: [small, large], default: small}
  - task: migrate
    apply:
      manifest:
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata: {name: menu}
        spec:
          rules:
            - host: cafe.example.com
              http: {paths: [{path: /menu, pathType: Prefix, backend: {service: {name: menu, port: {number: 80}}}}]}
  - task: your-turn
    apply:
      manifest:
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: vouchers.cafe.example.com}
        spec:
          group: cafe.example.com
          scope: "${scope}"
          names: {kind: Voucher, plural: vouchers}
          versions:
            - name: v1
              served: true
              storage: true
              schema:
                openAPIV3Schema:
                  type: object
                  properties:
                    spec:
                      type: object
                      properties: {percent: {type: integer, maximum: "${maximum}"}}
  - apply: {manifest: {apiVersion: cafe.example.com/v1, kind: Voucher, metadata: {name: welcome}, spec: {percent: 10}}}
