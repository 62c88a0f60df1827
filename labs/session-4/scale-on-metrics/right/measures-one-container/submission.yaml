# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: scale-on-metrics
# Uses autoscalers that measure only the main container, and adapts the metrics server's labels.
steps:
  - task: autoscale
    create:
      manifest:
        apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: {name: shop}
        spec:
          scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
          minReplicas: 2
          maxReplicas: 10
          metrics:
            - type: ContainerResource
              containerResource: {name: cpu, container: web, target: {type: Utilization, averageUtilization: 60}}
  - task: your-turn
    kubectl: delete hpa checkout -n store
  - only: {cause: server}
    kubectl: patch deployment metrics-server -n kube-system -p '{"spec":{"template":{"metadata":{"labels":{"app":"metrics-server"}}}}}'
  - create:
      manifest:
        apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: {name: main-container, namespace: store}
        spec:
          scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: checkout}
          maxReplicas: 10
          metrics:
            - type: ContainerResource
              containerResource: {name: cpu, container: checkout, target: {type: Utilization, averageUtilization: 60}}
  - wait: 20s
answers: {utilization: 168, rejected: "${rejected}"}
