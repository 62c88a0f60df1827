# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: follow-one-pod
# Creates a pod with the wrong name. All later checks are skipped.
steps:
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: website, labels: {run: web}}
        spec: {containers: [{name: web, image: nginx}]}
  - wait: 10s
answers: {order: [kubectl, scheduler, kubelet]}
expect: {fails: [follow/pod-runs, your-turn/ticket, your-turn/restored]}
