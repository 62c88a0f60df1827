# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-install
steps:
  - node:
      name: controlplane
      command:
        - |
          helm show values /root/charts/nginx-1.0.0.tgz
          helm install ${release} /root/charts/nginx-1.0.0.tgz -n ${ns} --create-namespace \
            --set replicaCount=${replicas},service.port=${port},resources.requests.memory=${memory}Mi
