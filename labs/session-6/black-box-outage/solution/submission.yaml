# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: black-box-outage
steps:
  - scale: {kind: Deployment, namespace: kube-system, name: coredns, replicas: 2}
  # The pod that `kubectl debug node/master` creates.
  - create:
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
              command: [sed, -i, s/elekt/elect/, /host/etc/kubernetes/manifests/kube-scheduler.yaml]
              volumeMounts: [{name: host-root, mountPath: /host}]
          volumes: [{name: host-root, hostPath: {path: /}}]
  - patch: {kind: ResourceQuota, namespace: store, name: savings, patch: {spec: {hard: {pods: "10"}}}}
  - start: kubelet/worker2
  - {task: your-turn, only: {pods: account}, kubectl: create serviceaccount invoices -n billing}
  - task: your-turn
    only: {pods: scheduler}
    patch: {kind: Deployment, namespace: billing, name: invoices, patch: {spec: {template: {spec: {schedulerName: default-scheduler}}}}}
  - task: your-turn
    only: {pods: probe}
    kubectl: >-
      patch deployment invoices -n billing --type=json
      -p '[{"op": "replace", "path": "/spec/template/spec/containers/0/readinessProbe/httpGet/port", "value": 80}]'
  - {only: {path: selector}, kubectl: set selector service invoices -n billing app=invoices}
  - only: {path: port}
    patch: {kind: Service, namespace: billing, name: invoices, patch: {spec: {ports: [{port: 80, targetPort: 80}]}}}
  - only: {path: policy}
    patch: {kind: NetworkPolicy, namespace: billing, name: invoices, patch: {spec: {ingress: [{from: [{podSelector: {matchLabels: {run: checkout}}}]}]}}}
answers: {causes: "coredns,kube-scheduler,savings,worker2"}
equivalent:
  - mutants: [repair/cause-2, repair/cause-3]
    because:
      en: The question asks for names of objects. Submissions from before it had a form may have a Korean word.
      ko: 질문은 오브젝트 이름을 묻습니다. form이 없던 때의 제출물에는 한국어 단어가 있을 수 있습니다.
  - mutants: [step-2.create.manifest.spec.containers.0.image]
    because:
      en: The pod only runs sed, which other images have, too.
      ko: 실행되는 프로그램은 sed이고, 다른 이미지에도 sed가 있습니다.
  - mutants: [repair/blog]
    because:
      en: The check awards the points for the rule online, which fails first if the blog is down.
      ko: online 규칙을 지킨 데 점수를 주는 검사입니다. 블로그가 중단되면 그 규칙이 먼저 실패합니다.
