# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-custom-kinds
steps:
  - node:
      name: controlplane
      command:
        - |
          kubectl get archiveplan daily -n site-${paused} -o yaml |
            sed -e 's/name: daily/name: ${name}/' -e 's/namespace: .*/namespace: ${ns}/' -e '/uid:/d' -e '/resourceVersion:/d' |
            kubectl create -f -
  - kubectl: >-
      patch archiveplan ${name} -n ${ns} --type=merge
      -p '{"spec": {"paused": false, "source": {"claimName": "samples"}, "retention": {"${field}": ${count}}}}'
answers: {namespace: "namespace/site-${paused}"}
