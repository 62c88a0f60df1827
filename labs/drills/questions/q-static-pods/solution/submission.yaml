# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-static-pods
steps:
  - node:
      name: node01
      command:
        - |
          grep staticPodPath /var/lib/kubelet/config.yaml
          rm $(grep -l 'name: ${old}' ${folder}/*)
          cat > ${folder}/${new}.yaml <<EOF
          apiVersion: v1
          kind: Pod
          metadata: {name: ${new}, labels: {site: ${site}}}
          spec: {containers: [{name: main, image: "nginx:1.27"}]}
          EOF
