# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-request-path
steps:
  - kubectl: get ingress public -n ${ns} -o yaml
  - kubectl: get services,deployments,endpointslices -n ${ns} -o wide
answers: {service: "route-${service}", deployment: "backend-${backend}", port: "${port}"}
