# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-pod-report
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl get pods -n ${ns} --field-selector spec.serviceAccountName=${account} --no-headers \
            -o 'custom-columns=NAME:.metadata.name,IMAGE:.spec.containers[0].image' > /root/pods.txt
          kubectl get pods -n ${ns} -o 'custom-columns=NAME:.metadata.name,MEMORY:.spec.containers[0].resources.requests.memory'
answers: {largest: "unit-${first}${largest}"}
