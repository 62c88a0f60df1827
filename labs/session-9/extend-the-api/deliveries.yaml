apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: deliveries.supply.example.com}
spec:
  group: supply.example.com
  scope: Namespaced
  names: {kind: Delivery, plural: deliveries, shortNames: [dlv]}
  versions:
    - name: v1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Product, type: string, jsonPath: .spec.product}
        - {name: Kilograms, type: integer, jsonPath: .spec.kilograms}
        - {name: Speed, type: string, jsonPath: .spec.speed}
      schema: &schema
        openAPIV3Schema:
          type: object
          description: An order from the cafe's supplier.
          properties:
            spec:
              type: object
              description: What to deliver, and how fast.
              required: [product, kilograms]
              properties:
                product: {type: string, description: "What to deliver, such as coffee or milk."}
                kilograms: {type: integer, minimum: 1, description: How much to deliver.}
                speed:
                  type: string
                  enum: [Normal, Express]
                  default: Normal
                  description: Normal arrives within a week, and Express on the same day.
    - name: v1beta1
      served: true
      storage: false
      deprecated: true
      deprecationWarning: supply.example.com/v1beta1 Delivery is deprecated; use supply.example.com/v1
      schema: *schema
