# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-shared-kubeconfig
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl config set-context daily --cluster=${site} --user=login-${user} --namespace=${ns}
answers: {user: "login-${user}"}
expect: {fails: [question/context, question/current]}
