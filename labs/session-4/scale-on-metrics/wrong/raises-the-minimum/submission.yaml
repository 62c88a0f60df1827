# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: scale-on-metrics
# Adds pods through the minimum and by hand. The autoscaler of checkout still cannot follow the load.
steps:
  - task: autoscale
    kubectl: autoscale deployment web --min=3 --max=10 --cpu=60%
  - task: your-turn
    kubectl: patch hpa checkout -n store -p '{"spec":{"minReplicas":6}}'
  - kubectl: scale deployment checkout -n store --replicas=6
answers: {utilization: 168, rejected: "${rejected}"}
expect: {fails: [autoscale/specified, your-turn/measures]}
