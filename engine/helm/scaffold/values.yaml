# The defaults of this chart. Override them with -f FILE or --set KEY=VALUE.

replicaCount: 1

image:
  repository: nginx
  # If this is empty, the tag is appVersion in Chart.yaml.
  tag: ""
  pullPolicy: IfNotPresent

# Objects are named RELEASE-CHART. These values replace the chart's part, or the whole name.
nameOverride: ""
fullnameOverride: ""

service:
  # ClusterIP, NodePort or LoadBalancer
  type: ClusterIP
  port: 80

ingress:
  enabled: false
  className: ""
  hosts:
    - host: chart-example.local
      paths:
        - path: /
          pathType: Prefix

# These values are copied into the Pod template.
podAnnotations: {}
podLabels: {}
resources: {}
nodeSelector: {}
tolerations: []
