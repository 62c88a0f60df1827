# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-traffic-split
steps:
  - kubectl: get services -n ${ns}
  - node:
      name: controlplane
      command:
        - |
          kubectl patch httproute ${app} -n ${ns} --type=merge -p "
          spec:
            rules:
            - matches: [{headers: [{name: X-Group, value: ${group}}]}]
              backendRefs: [{name: ${app}-next, port: 8080}]
            - backendRefs: [{name: ${app}, port: 80, weight: $((100 - ${share}))}, {name: ${app}-next, port: 8080, weight: ${share}}]"
