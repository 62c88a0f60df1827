# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: extend-the-api
# Orders through the deprecated version, writes the rules in CEL, and creates the Ingress with a command.
steps:
  - task: find
    apply:
      manifest: {apiVersion: supply.example.com/v1beta1, kind: Delivery, metadata: {name: beans}, spec: {product: coffee, kilograms: 5, speed: Express}}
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
                        price: {type: integer, x-kubernetes-validations: [{rule: self > 0}]}
                        size: {type: string, pattern: "^(small|large)$", default: small}
  - apply: {manifest: {apiVersion: cafe.example.com/v1, kind: Drink, metadata: {name: latte}, spec: {price: 4, size: large}}}
  - {task: migrate, kubectl: "create ingress menu --rule=cafe.example.com/menu*=menu:80"}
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
                      properties:
                        percent: {type: integer, x-kubernetes-validations: [{rule: "self <= ${maximum}"}]}
  - apply: {manifest: {apiVersion: cafe.example.com/v1, kind: Voucher, metadata: {name: welcome}, spec: {percent: 10}}}
