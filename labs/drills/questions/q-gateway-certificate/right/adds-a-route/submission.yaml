# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-gateway-certificate
steps:
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: gateway.networking.k8s.io/v1
      kind: Gateway
      metadata: {name: edge}
      spec:
        gatewayClassName: nginx
        listeners:
          - {name: http, protocol: HTTP, port: 80}
          - name: secure
            protocol: HTTPS
            port: 443
            hostname: ${host}.example.com
            tls: {mode: Terminate, certificateRefs: [{kind: Secret, name: certificate-${good}}]}
      ---
      apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: {name: secure}
      spec: {parentRefs: [{name: edge, sectionName: secure}], rules: [{backendRefs: [{name: ${app}, port: 80}]}]}
