# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-pod-report
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl get pods -n ${ns} --field-selector spec.serviceAccountName=${account} \
            -o 'custom-columns=NAME:.metadata.name,IMAGE:.spec.containers[0].image' > /root/pods.txt
answers: {largest: "unit-${first}${largest}"}
expect: {fails: [question/lines]}
