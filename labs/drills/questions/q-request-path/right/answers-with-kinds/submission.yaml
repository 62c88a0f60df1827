# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-request-path
steps:
  - kubectl: get ingress,services,deployments -n ${ns}
  - kubectl: describe service route-${service} -n ${ns}
answers: {service: "svc/route-${service}", deployment: "deployment.apps/backend-${backend}", port: "${port}"}
