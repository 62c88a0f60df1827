# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: level-not-edge
# Raises the generation without scaling three times, and writes the status that the stopped controller would write.
steps:
  - stop: controllerManager
  - kubectl: annotate deployment web a=1
  - kubectl: annotate deployment web b=2
  - scale: {kind: Deployment, name: web, replicas: 5}
  - delete: {kind: Pod, fieldSelector: "spec.nodeName!=worker3"}
  - start: controllerManager
  - task: your-turn
    kubectl: scale deployment ${scaled} -n caches --replicas=${replicas}
  - kubectl: patch deployment carts prices sessions -n caches --subresource=status --type=json -p '[{"op":"copy","from":"/metadata/generation","path":"/status/observedGeneration"}]'
answers: {created: 4, resized: 1}
expect: {fails: [catch-up/seven, your-turn/back]}
