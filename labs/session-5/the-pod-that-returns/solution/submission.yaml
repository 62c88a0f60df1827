# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-pod-that-returns
steps:
  - {task: delete, delete: {kind: Pod, name: sale-worker1}}
  - node: {name: worker1, command: ['crictl stop $(crictl ps | grep shop | cut -d" " -f1)']}
  - wait: 5s
  # The pod that `kubectl debug node/worker1` creates.
  - task: stop
    create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: node-debugger}
        spec:
          nodeName: worker1
          restartPolicy: Never
          containers:
            - name: debugger
              image: busybox
              command: [rm, /host/etc/kubernetes/manifests/half-price.yaml]
              volumeMounts: [{name: host-root, mountPath: /host}]
          volumes: [{name: host-root, hostPath: {path: /}}]
  - task: your-turn
    only: {cause: renamed}
    node:
      name: worker2
      command:
        - rm /etc/kubernetes/manifests/receipts.yaml.bak
  - task: your-turn
    only: {cause: path}
    node:
      name: worker2
      command:
        - rm ${folder}/spring.yaml
  - task: your-turn
    only: {cause: kubelet}
    node:
      name: worker2
      command:
        - systemctl start kubelet
answers:
  starts: {cel: "sale.status.containerStatuses[0].restartCount + 1", objects: {sale: {kind: Pod, name: sale-worker1}}}
  file: half-price.yaml
equivalent:
  - mutants: [step-4.create.manifest.spec.containers.0.image]
    because:
      en: The pod only runs rm, which other images have, too.
      ko: 실행되는 프로그램은 rm이고, 다른 이미지에도 rm이 있습니다.
