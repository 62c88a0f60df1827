# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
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
            sed 's/^        ready$/&\n        hosts {\n           192.0.2.${address} ${host}.corp.example\n           fallthrough\n        }/' |
            kubectl replace -f -
  - kubectl: rollout restart deployment/coredns -n kube-system
equivalent:
  - mutants: [paused.question, without-step-3]
    because:
      en: CoreDNS reloads its configuration without a restart.
      ko: CoreDNS는 재시작하지 않아도 설정을 다시 읽습니다.
