# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-gateway-certificate
steps:
  - node:
      name: controlplane
      command:
        - |
          for n in 1 2 3; do
            kubectl get secret certificate-$n -n ${ns} -o 'jsonpath={.data.tls\.crt}' | base64 -d | openssl x509 -noout -subject
          done
  - kubectl: >-
      patch gateway edge -n ${ns} --type=json -p '[{"op": "add", "path": "/spec/listeners/-", "value":
      {"name": "https", "protocol": "HTTPS", "port": 443, "tls": {"certificateRefs": [{"name": "certificate-${good}"}]}}}]'
  - kubectl: >-
      patch httproute ${app} -n ${ns} --type=merge -p '{"spec": {"parentRefs": [{"name": "edge"}]}}'
equivalent:
  - mutants: [without-step-1]
    because:
      en: This step only reads.
      ko: 이 단계는 읽기만 합니다.
