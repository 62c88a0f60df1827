# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: scale-on-metrics
# Takes the node's utilization for the pod's, scales by hand, and concludes from the objects that nothing has failed.
steps:
  - task: autoscale
    kubectl: scale deployment web --replicas=6
answers: {utilization: 5, rejected: 0}
expect: {fails: [measure/utilization, autoscale/specified, monitor/rejected, your-turn/scaled]}
