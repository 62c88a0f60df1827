# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-ingress-to-gateway
steps:
  - kubectl: delete ingress site -n ${ns}
  - kubectl: |
      apply -n ${ns} -f -
      apiVersion: gateway.networking.k8s.io/v1
      kind: Gateway
      metadata: {name: site}
      spec: {gatewayClassName: nginx, listeners: [{name: web, protocol: HTTP, port: 80, hostname: ${host}.example.com}]}
      ---
      apiVersion: gateway.networking.k8s.io/v1
      kind: HTTPRoute
      metadata: {name: site}
      spec:
        parentRefs: [{name: site, sectionName: web}]
        rules:
          - backendRefs: [{name: home, port: 80}]
          - {matches: [{path: {value: /${app}}}, {path: {type: Exact, value: /status}}], backendRefs: [{name: ${app}, port: ${port}}]}
