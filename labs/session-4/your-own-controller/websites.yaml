apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: websites.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Website, plural: websites, singular: website}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, required: [replicas], properties: {replicas: {type: integer, minimum: 0}}}
            status: {type: object, properties: {replicas: {type: integer}}}
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}
      additionalPrinterColumns:
        - {name: Replicas, type: integer, jsonPath: .spec.replicas}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: controller}
data:
  controller.sh: |
    while true; do
      kubectl get websites -o go-template='{{range .items}}
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: {{.metadata.name}}
      ownerReferences:
        - {apiVersion: example.com/v1, kind: Website, name: {{.metadata.name}}, uid: {{.metadata.uid}}}
    spec:
      replicas: {{.spec.replicas}}
      selector: {matchLabels: {website: {{.metadata.name}}}}
      template:
        metadata: {labels: {website: {{.metadata.name}}}}
        spec: {containers: [{name: web, image: "nginx:1.27"}]}
    {{end}}' | kubectl apply -f -
      sleep 1
    done
