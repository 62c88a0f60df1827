# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: write-a-controller
# Reads from the cache, and gives the Secret a fixed name, so that the API server refuses a second one.
steps:
  - program: {file: websites.js}
equivalent:
  - mutants: [program.envFrom]
    because:
      en: The next reconcile adds the missing entry to the new Deployment.
      ko: 다음 조정에서 새 Deployment에 빠진 항목을 추가합니다.
