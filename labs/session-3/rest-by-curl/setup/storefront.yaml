{apiVersion: v1, kind: Namespace, metadata: {name: storefront}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: signs.shop.example}
spec:
  group: shop.example
  scope: ${scope}
  names: {kind: Sign, plural: signs}
  versions:
    - name: ${version}
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {text: {type: string}, closesAt: {type: integer}}}
