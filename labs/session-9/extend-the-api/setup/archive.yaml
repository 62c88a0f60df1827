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
