# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-dns-names
steps:
  - kubectl: create service externalname ${alias} -n ${ns} --external-name=engine.${other}.svc.cluster.local
  - node:
      name: controlplane
      command:
        - |
          kubectl get configmap coredns -n kube-system -o yaml |
            sed 's/^    \.:53 {$/    corp.example:53 {\n        hosts {\n           192.0.2.${address} ${host}.corp.example\n        }\n    }\n&/' |
            kubectl replace -f -
