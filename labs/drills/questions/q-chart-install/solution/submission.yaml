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
equivalent:
  - mutants: [rebuild.question]
    because:
      en: These objects include Helm's record, so they are the release.
      ko: 이 오브젝트에는 Helm의 기록도 들어 있으므로 곧 릴리스 자체입니다.
