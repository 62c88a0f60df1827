# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: two-files-same-flags
# Starts the pod in another namespace, deletes it afterwards, and uses other forms of both flags.
steps:
  - task: flag
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: repair-bot, namespace: kube-system}
        spec:
          nodeName: master
          restartPolicy: Never
          containers:
            - name: main
              image: busybox
              command: [sed, -i, s/--v=2/-v=4/, /manifests/kube-apiserver.yaml]
              volumeMounts: [{name: manifests, mountPath: /manifests}]
          volumes: [{name: manifests, hostPath: {path: /etc/kubernetes/manifests}}]
  - wait: 20s
  - kubectl: delete pod repair-bot -n kube-system
  - task: your-turn
    node: {name: master, command: ["sed -i -e /event-ttl=30m/d -e 's/--event-t.*/--event-ttl=24h0m0s/' /etc/kubernetes/manifests/kube-apiserver.yaml"]}
  - node: {name: master, command: ["rm -f /etc/kubernetes/manifests/kube-apiserver.yaml.bak"]}
answers: {services: 10.96.0.0/12, etcd: "https://127.0.0.1:2379", file: manifest, who: review-bot}
