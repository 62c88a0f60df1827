apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: databases.shop.example}
spec:
  group: shop.example
  scope: Namespaced
  names: {kind: Database, plural: databases, singular: database}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Instance, type: string, jsonPath: .status.instanceId}
        - {name: Finalizers, type: string, jsonPath: .metadata.finalizers}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              default: {}
              properties:
                deletionPolicy: {type: string, enum: [Delete, Retain], default: Delete}
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                instanceId: {type: string}
---
# Stands in for the API of a cloud provider.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: instances.cloud.example}
spec:
  group: cloud.example
  scope: Cluster
  names: {kind: Instance, plural: instances, singular: instance}
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object}}
