# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-pod-report
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl get pods -n ${ns} > /root/pods.txt \
            -o jsonpath='{range .items[?(@.spec.serviceAccountName=="${account}")]}{.metadata.name}{"\t"}{.spec.containers[0].image}{"\n"}{end}'
answers: {largest: "pod/unit-${first}${largest}"}
