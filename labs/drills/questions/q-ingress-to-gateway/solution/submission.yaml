# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-ingress-to-gateway
steps:
  - kubectl: get ingress site -n ${ns} -o yaml
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: gateway.networking.k8s.io/v1
      kind: Gateway
      metadata: {name: site}
      spec: {gatewayClassName: nginx, listeners: [{name: http, protocol: HTTP, port: 80}]}
      ---
      apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: {name: site}
      spec:
        parentRefs: [{name: site}]
        hostnames: [${host}.example.com]
        rules:
          - {matches: [{path: {type: PathPrefix, value: /${app}}}], backendRefs: [{name: ${app}, port: ${port}}]}
          - {matches: [{path: {type: Exact, value: /status}}], backendRefs: [{name: ${app}, port: ${port}}]}
          - {matches: [{path: {type: PathPrefix, value: /}}], backendRefs: [{name: home, port: 80}]}
  - kubectl: delete ingress site -n ${ns}
