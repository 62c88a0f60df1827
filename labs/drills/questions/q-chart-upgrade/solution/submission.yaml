# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-chart-upgrade
steps:
  - node:
      name: controlplane
      command:
        - |
          set -e
          helm upgrade ${first} /root/charts/nginx-1.1.0.tgz -n ${ns} --reuse-values --set replicaCount=3
          helm history ${second} -n ${ns}
          for revision in 1 2 3 4; do helm get values ${second} -n ${ns} --revision $revision; done
          helm rollback ${second} ${good} -n ${ns}
equivalent:
  - mutants: [rebuild.question]
    because:
      en: These objects include Helm's record, so they are the release.
      ko: 이 오브젝트에는 Helm의 기록도 들어 있으므로 곧 릴리스 자체입니다.
