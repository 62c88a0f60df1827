# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: extend-the-api
# Allows neither the lowest price nor a large drink, and guesses the vouchers' maximum.
steps:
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
                      required: [price]
                      properties:
                        price: {type: integer, minimum: 1, exclusiveMinimum: true}
                        size: {type: string, enum: [small], default: small}
  - apply: {manifest: {apiVersion: cafe.example.com/v1, kind: Drink, metadata: {name: latte}, spec: {price: 4}}}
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
                      properties: {percent: {type: integer, maximum: 10}}
expect: {fails: [find/ordered, validate/price, validate/size, migrate/routed, your-turn/welcome, your-turn/limited]}
