# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-host-and-paths
steps:
  - kubectl: get services,ingressclasses -n ${ns}
  - kubectl: >-
      create ingress ${host} -n ${ns} --class=nginx
      --rule='${host}.example.com/${app}*=${app}:${port}' --rule='${host}.example.com/*=home:80'
