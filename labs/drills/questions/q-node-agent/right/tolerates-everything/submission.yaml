# yaml-language-server: $schema=../../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: q-node-agent
steps:
  - kubectl: |
      create -f -
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: ${app}, namespace: ${ns}}
      spec:
        selector: {matchExpressions: [{key: name, operator: In, values: [agent]}]}
        template:
          metadata: {labels: {name: agent}}
          spec:
            tolerations: [{operator: Exists}]
            volumes: [{name: varlog, hostPath: {path: /var/log/, type: Directory}}]
            containers:
              - name: busybox
                image: docker.io/library/busybox:1.36
                args: [sh, -c, sleep infinity]
                volumeMounts: [{name: varlog, mountPath: /host/${folder}/, readOnly: true}]
