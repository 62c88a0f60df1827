# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-blocked-connection
steps:
  - kubectl: delete deployment caller -n ${other}
  - kubectl: |
      apply -f -
      apiVersion: v1
      kind: Namespace
      metadata: {name: ${other}, labels: {zone: ${zone}}}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: caller, namespace: ${other}}
      spec:
        selector: {matchLabels: {role: ${role}}}
        template:
          metadata: {labels: {role: ${role}}}
          spec: {containers: [{name: busybox, image: "busybox:1.36", command: [sleep, infinity]}]}
