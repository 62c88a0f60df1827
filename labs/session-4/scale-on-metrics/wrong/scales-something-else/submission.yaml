# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: scale-on-metrics
# Scales checkout by hand, and gives a working autoscaler to another Deployment.
steps:
  - task: autoscale
    kubectl: autoscale deployment web --min=2 --max=10 --cpu=60%
  - task: your-turn
    kubectl: set selector service metrics-server -n kube-system k8s-app=metrics-server
  - kubectl: delete hpa checkout -n store
  - kubectl: scale deployment checkout -n store --replicas=2
  - kubectl: create deployment idle -n store --image=log-agent:1
  - kubectl: set resources deployment idle -n store --requests=cpu=100m
  - kubectl: autoscale deployment idle -n store --max=10 --cpu=60%
answers: {utilization: 168, rejected: "${rejected}"}
expect: {fails: [your-turn/scaled]}
