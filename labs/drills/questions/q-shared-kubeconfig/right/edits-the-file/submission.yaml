# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-shared-kubeconfig
steps:
  - node:
      name: controlplane
      command:
        - |
          sed -i '/^contexts:/d; /^current-context:/d' /root/team.conf
          cat >> /root/team.conf <<EOF
          contexts: [{name: daily, context: {user: login-${user}, namespace: ${ns}, cluster: ${site}}}]
          current-context: "daily"
          EOF
answers: {user: "login-${user}"}
