# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-static-pods
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl run ${new} --image=nginx:1.27 --labels=site=${site} --dry-run=client -o yaml > pod.yaml
          scp pod.yaml node01:/etc/kubernetes/manifests/
  - kubectl: delete pod ${old}-node01
expect: {fails: [question/created, question/removed]}
