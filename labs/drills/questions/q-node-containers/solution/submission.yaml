# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-containers
steps:
  - node:
      name: controlplane
      command:
        - |
          ssh ${node} sh <<'EOF'
          set -e
          crictl ps
          crictl logs $(crictl ps --name worker | grep ' ${app} ' | cut -d ' ' -f 1) | grep 'batch ${batch}'
          crictl inspect $(crictl ps --name proxy | grep ' ${app} ' | cut -d ' ' -f 1) | grep nginx:1.${minor}
          EOF
answers: {node: "${node}", batch: "${batch}", tag: "1.${minor}"}
equivalent:
  - mutants: [without-step-1]
    because:
      en: This step only reads.
      ko: 이 단계는 읽기만 합니다.
