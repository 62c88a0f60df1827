# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: two-files-same-flags
steps:
  # The pod that `kubectl debug node/master` creates.
  - task: flag
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: node-debugger}
        spec:
          nodeName: master
          restartPolicy: Never
          tolerations: [{operator: Exists}]
          containers:
            - name: debugger
              image: busybox
              command: [sed, -i, s/--v=2/--v=3/, /host/etc/kubernetes/manifests/kube-apiserver.yaml]
              volumeMounts: [{name: host-root, mountPath: /host}]
          volumes: [{name: host-root, hostPath: {path: /}}]
  - task: your-turn
    only: {cause: backup}
    node: {name: master, command: ["mv /etc/kubernetes/manifests/kube-apiserver.yaml.bak /root/"]}
  - task: your-turn
    only: {cause: twice}
    node: {name: master, command: ["sed -i /event-ttl=30m/d /etc/kubernetes/manifests/kube-apiserver.yaml"]}
  - task: your-turn
    only: {cause: typo}
    node: {name: master, command: ["sed -i s/event-tll/event-ttl/ /etc/kubernetes/manifests/kube-apiserver.yaml"]}
answers: {services: 10.96.0.0/12, etcd: "https://127.0.0.1:2379", file: manifest, who: review-bot}
equivalent:
  - mutants: [flag/who]
    because:
      en: Submissions from before the question had a form may have the short name.
      ko: 질문에 form이 없던 때의 제출물에는 짧은 이름이 있을 수 있습니다.
