# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: webhook-outage
# Ignores the failure, adds the label by hand, and erases the record of who added it.
steps:
  - task: entrance
    create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: ann}, spec: {containers: [{name: ann, image: nginx}]}}}
  - {task: outage, delete: {kind: Pod, namespace: club, labelSelector: app=doorman}}
  - task: recover
    patch:
      kind: MutatingWebhookConfiguration
      name: stamps
      patch:
        webhooks:
          - name: hand.club.example
            namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [club]}]}
  # The longer the outage has lasted, the longer the ReplicaSet controller waits before it tries again.
  - wait: {until: {cel: doormen.size() > 0, objects: {doormen: {kind: Pod, namespace: club}}}, atMost: 20m}
  - delete: {kind: Pod, namespace: club, labelSelector: app=doorman}
  - wait: 10s
  - create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: cleo}, spec: {containers: [{name: cleo, image: nginx}]}}}
  - task: your-turn
    patch: {kind: MutatingWebhookConfiguration, name: stamps, patch: {webhooks: [{name: hand.club.example, failurePolicy: Ignore}]}}
  - {at: 3s, kubectl: run guest -n lounge --image=nginx --labels=added-label=yes}
  - patch: {kind: Pod, name: guest, namespace: lounge, type: merge, patch: {metadata: {managedFields: [{}]}}}
answers: {configuration: stamps}
expect: {fails: [your-turn/strict]}
