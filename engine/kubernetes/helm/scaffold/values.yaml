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

serviceAccount:
  create: false
  # If this is empty, a new account has the name of the other objects.
  name: ""
  automount: true
  annotations: {}

service:
  # ClusterIP, NodePort or LoadBalancer
  type: ClusterIP
  port: 80

ingress:
  enabled: false
  className: ""
  annotations: {}
  hosts:
    - host: chart-example.local
      paths:
        - path: /
          pathType: Prefix
  tls: []

# A route for the Gateway API. Each rule leads to the Service.
httpRoute:
  enabled: false
  annotations: {}
  parentRefs:
    - name: gateway
  hostnames:
    - chart-example.local
  rules:
    - matches:
        - path: {type: PathPrefix, value: /}

# An autoscaler replaces replicaCount. It needs a request under resources.
autoscaling:
  enabled: false
  minReplicas: 1
  maxReplicas: 100
  targetCPUUtilizationPercentage: 80
  targetMemoryUtilizationPercentage: null

# These values are copied into the Pod template.
podAnnotations: {}
podLabels: {}
podSecurityContext: {}
affinity: {}
imagePullSecrets: []
nodeSelector: {}
tolerations: []
volumes: []

# These values are copied into the container.
livenessProbe: {}
readinessProbe:
  httpGet: {path: /, port: http}
resources: {}
securityContext: {}
volumeMounts: []
