# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-traffic-split
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl delete httproute ${app} -n ${ns}
          kubectl create -n ${ns} -f - <<EOF
          apiVersion: gateway.networking.k8s.io/v1
          kind: HTTPRoute
          metadata: {name: ${app}}
          spec:
            parentRefs: [{name: edge}]
            rules:
            - backendRefs: [{name: ${app}-next, port: 8080, weight: ${share}0}, {name: ${app}, port: 80, weight: $((1000 - ${share}0))}]
            - matches: [{headers: [{name: x-group, value: ${group}}]}]
              backendRefs: [{name: ${app}, port: 80, weight: 0}, {name: ${app}-next, port: 8080}]
          EOF
