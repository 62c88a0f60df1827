# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: scale-on-metrics
steps:
  - task: autoscale
    kubectl: autoscale deployment web --min=2 --max=10 --cpu=60%
  - task: your-turn
    only: {cause: request}
    kubectl: set resources deployment checkout -n store -c logs --requests=cpu=10m
  - task: your-turn
    only: {cause: target}
    kubectl: patch hpa checkout -n store -p '{"spec":{"scaleTargetRef":{"kind":"Deployment"}}}'
  - task: your-turn
    only: {cause: server}
    kubectl: set selector service metrics-server -n kube-system k8s-app=metrics-server
answers: {utilization: 168, rejected: "${rejected}"}
