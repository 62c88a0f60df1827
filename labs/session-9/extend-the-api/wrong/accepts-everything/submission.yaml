# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: extend-the-api
# Turns the schemas off, leaves the speed at its default, and matches only the path itself.
steps:
  - task: find
    apply:
      manifest: {apiVersion: supply.example.com/v1, kind: Delivery, metadata: {name: beans}, spec: {product: coffee, kilograms: 5}}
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
                      x-kubernetes-preserve-unknown-fields: true
  - apply: {manifest: {apiVersion: cafe.example.com/v1, kind: Drink, metadata: {name: latte}, spec: {price: 4}}}
  - {task: migrate, kubectl: "create ingress menu --rule=cafe.example.com/menu=menu:80"}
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
                      x-kubernetes-preserve-unknown-fields: true
  - apply: {manifest: {apiVersion: cafe.example.com/v1, kind: Voucher, metadata: {name: welcome}, spec: {percent: 10}}}
expect: {fails: [find/ordered, validate/price, validate/size, migrate/routed, your-turn/limited]}
