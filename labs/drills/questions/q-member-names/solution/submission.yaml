# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-member-names
steps:
  - kubectl: get statefulset ${app} -n ${ns} -o jsonpath={.spec.serviceName}
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: v1
      kind: Service
      metadata: {name: ${service}}
      spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {store: ${app}}, ports: [{port: 6379}]}
answers: {name: "${app}-${member}.${service}.${ns}.svc.cluster.local"}
