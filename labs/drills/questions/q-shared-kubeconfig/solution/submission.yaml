# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-shared-kubeconfig
steps:
  - node:
      name: controlplane
      command:
        - |
          export KUBECONFIG=/root/team.conf
          for data in $(kubectl config view --raw -o jsonpath='{.users[*].user.client-certificate-data}'); do
            echo $data | base64 -d | openssl x509 -noout -subject
          done
          kubectl config set-context daily --cluster=${site} --user=login-${user} --namespace=${ns}
          kubectl config use-context daily
          kubectl auth whoami
answers: {user: "login-${user}"}
