# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-host-and-paths
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata: {name: ${host}}
      spec:
        rules:
          - host: ${host}.example.com
            http:
              paths:
                - {path: /, pathType: Prefix, backend: {service: {name: home, port: {number: 80}}}}
                - {path: /${app}/, pathType: Prefix, backend: {service: {name: ${app}, port: {number: ${port}}}}}
