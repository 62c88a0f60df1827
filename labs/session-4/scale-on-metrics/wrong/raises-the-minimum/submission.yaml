# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: scale-on-metrics
# Raises the request of web, and adds pods through the minimum and by hand. The autoscaler of checkout still cannot follow the load.
steps:
  - task: autoscale
    kubectl: autoscale deployment web --min=3 --max=10 --cpu=60%
  - kubectl: set resources deployment web --requests=cpu=1
  - task: your-turn
    kubectl: patch hpa checkout -n store -p '{"spec":{"minReplicas":6}}'
  - kubectl: scale deployment checkout -n store --replicas=6
answers: {utilization: 168, rejected: "${rejected}"}
expect: {fails: [autoscale/specified, autoscale/same-request, your-turn/scaled]}
