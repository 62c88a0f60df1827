# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: follow-the-audit-trail, number: "6.4"}
title: {en: Follow the packet and the audit trail, ko: 감사 로그 추적}
minutes: 22
objectives:
  - en: You can find out from the audit log who changed an object.
    ko: 감사 로그에서 누가 오브젝트를 바꿨는지 찾을 수 있습니다.
  - en: You can link a request to the revision that it wrote to etcd, and to the actions that a node took as a result.
    ko: 요청 하나를, 그 요청으로 생긴 etcd 리비전과 노드가 한 일에 연결할 수 있습니다.
cluster:
  etcd: {members: 1}
  apiServer:
    flags:
      # This lab looks at a revision after the object is gone.
      etcd-compaction-interval: "0"
      audit-log-path: /var/log/kubernetes/audit.log
      audit-policy-file: |
        apiVersion: audit.k8s.io/v1
        kind: Policy
        omitStages: [RequestReceived]
        rules:
          - level: Metadata
            verbs: [delete]
            namespaces: [default]
            resources: [{resources: [pods]}]
  scheduler: {}
  controlPlane: {}
  nodes: {count: 1}
variants:
  situation: {choice: [recreated, repeated, forced]}
  culprit: {integer: [10000, 99999]}
  jobA: {integer: [10000, 99999]}
  jobB: {integer: [10000, 99999]}
  jobC: {integer: [10000, 99999]}
  jobD: {integer: [10000, 99999]}
  batch: {integer: [500000, 999999]}
  oldBatch: {integer: [100000, 499999]}
submission:
  continues: ["15951040479187055374", "14663933057636502983"]
setup:
  - create:
      manifest:
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: "nginx:1.27"}]}
  - wait:
      until:
        cel: "web != null && has(web.status.phase) && web.status.phase == 'Running'"
        objects: {web: {kind: Pod, name: web}}
      atMost: 60s
tasks:
  - id: follow
    title: {en: Delete a pod and follow the request, ko: Pod를 지우고 요청을 따라가기}
    hints:
      - untilPassed: deleted
        en: "kubectl delete pod web"
        ko: "kubectl delete pod web"
      - afterFailed: request
        en: "The log has a line for each request to delete a pod. Your line has the user kubernetes-admin and the code 200. Read its auditID field. A dry run does not count."
        ko: "로그의 한 줄이 Pod를 지우는 요청 하나입니다. 사용자가 kubernetes-admin이고 code가 200인 줄이 여러분의 요청이며, 그 줄의 auditID가 답입니다. --dry-run으로 보낸 요청은 답이 아닙니다."
      - afterFailed: revision
        en: "Run `labkit explain request AUDIT-ID` with the ID of your own request. Look at the storage line."
        ko: "labkit explain request AUDIT-ID를 여러분이 보낸 요청의 ID로 실행하고, `저장` 줄을 보세요."
      - afterFailed: remover
        en: "The log has a second request to delete the pod. Who sent it?"
        ko: "로그에는 이 Pod를 지우는 요청이 하나 더 있습니다. 누가 보냈나요?"
      - afterFailed: operation
        en: "Compare the timestamps in the output of `labkit node worker1 -- 'journalctl -u kubelet | grep default/web'`. What did the kubelet log right after your request completed?"
        ko: "시각을 비교하세요: labkit node worker1 -- 'journalctl -u kubelet | grep default/web'. 여러분의 요청이 처리된 직후에 kubelet은 무엇을 기록했나요?"
    checks:
      - id: deleted
        points: 1
        changed: {of: pod/web, how: deleted, through: api}
      - id: request
        title: {en: You found your request in the audit log, ko: 감사 로그에서 자기 요청을 찾았다}
        points: 2
        after: [deleted]
        live: true
        answer:
          form:
            type: text
            pattern: '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}'
            expects:
              en: The answer is a whole audit ID, which has 36 characters.
              ko: 답은 36자로 된 감사 ID 전체입니다.
          # A student may have created and deleted the pod once more. A dry run writes nothing.
          oneOf: "requests.filter(r, r.verb == 'delete' && r.requestURI.contains('/pods/web') && r.writes.size() > 0 && !r.user.startsWith('system:')).map(r, r.auditID)"
          penalty: 1
      - id: revision
        title: {en: You found the revision that it wrote, ko: 그 요청으로 생긴 리비전을 찾았다}
        points: 3
        after: [deleted]
        live: true
        answer:
          form: {type: number}
          # A deletion with --force writes two revisions.
          oneOf: >-
            requests.filter(r, r.verb == 'delete' && r.requestURI.contains('/pods/web') && r.writes.size() > 0 && !r.user.startsWith('system:'))
            .map(r, r.writes.map(w, w.revision)).flatten()
          penalty: 2
          freeTries: 2
      - id: remover
        title: {en: You know who removed the pod, ko: 누가 Pod를 없앴는지 안다}
        points: 2
        after: [deleted]
        answer:
          form:
            type: choice
            options: [kubernetes-admin, "system:kube-controller-manager", "system:kube-scheduler", "system:node:worker1"]
            aliases:
              "system:kube-controller-manager": [kube-controller-manager, controller-manager]
              "system:kube-scheduler": [kube-scheduler, scheduler]
              "system:node:worker1": ["node:worker1", worker1*, kubelet*]
          # With --force, the student's request itself removes the pod.
          oneOf: >-
            (requests.exists(r, r.requestURI.contains('/pods/web') && r.writes.size() > 1 && !r.user.startsWith('system:')) ? ['kubernetes-admin'] : [])
            + (requests.exists(r, r.requestURI.contains('/pods/web') && r.writes.size() == 1 && !r.user.startsWith('system:'))
            ? ['system:node:worker1'] : [])
          penalty: 1
      - id: operation
        title: {en: You found the line in the kubelet's log, ko: kubelet의 로그에서 해당하는 줄을 찾았다}
        points: 2
        after: [deleted]
        answer:
          form:
            type: choice
            options: [ADD, UPDATE, RECONCILE, DELETE, REMOVE]
            aliases: {ADD: [SyncLoop ADD], DELETE: [SyncLoop DELETE], REMOVE: [SyncLoop REMOVE]}
          equals: "'DELETE'"
          penalty: 1
          freeTries: 1
  - id: your-turn
    title: {en: "Your turn: who deleted my pod?", ko: "직접 해 보기: 내 Pod는 누가 지웠을까"}
    setup:
      - kubectl: delete pods --field-selector metadata.name=ledger
      - kubectl: run ledger-test --image=nginx:1.27 --env=BATCH=${oldBatch}
      - {only: {situation: recreated}, kubectl: "run ledger --image=nginx:1.27 --env=BATCH=${oldBatch}"}
      - wait: 3s
      - {only: {situation: recreated}, kubectl: "delete pod ledger --as=job-${jobA}"}
      - {only: {situation: forced}, kubectl: "delete pod ledger --ignore-not-found --as=job-${jobA}"}
      - kubectl: run ledger --image=nginx:1.27 --env=BATCH=${batch}
      - wait: 3s
      - kubectl: delete --raw /api/v1/namespaces/default/pods/ledger?dryRun=All --as=job-${jobB}
      - {only: {situation: [recreated, repeated]}, kubectl: "delete pod ledger --wait=false --as=job-${culprit}"}
      - {only: {situation: repeated}, kubectl: "delete pod ledger --ignore-not-found --as=job-${jobA}"}
      - {only: {situation: forced}, kubectl: "delete pod ledger --force --as=job-${culprit}"}
      - kubectl: delete pod ledger-test --as=job-${jobC}
      - wait: 3s
      - kubectl: delete pod ledger --ignore-not-found --as=job-${jobD}
    hints:
      - afterFailed: culprit
        en: "A line in the audit log shows that somebody sent a request. Which of the requests changed something?"
        ko: "감사 로그의 한 줄은 누군가 요청을 보냈다는 뜻일 뿐입니다. 실제로 무언가를 바꾼 요청은 어느 것일까요?"
      - en: "Compare requestURI, code and impersonatedUser. A dry run also returns 200, and so does deleting a pod that is already terminating. `labkit explain request AUDIT-ID` shows whether a request wrote a revision."
        ko: "requestURI, code, impersonatedUser를 비교하세요. dry run도, 이미 종료 중인 Pod를 지우는 요청도 200을 받습니다. 요청으로 리비전이 생겼는지는 `labkit explain request AUDIT-ID`에 나옵니다."
      - en: "Find the last job whose request for ledger wrote a revision. Read the pod with `etcdctl get /registry/pods/default/ledger --rev=REVISION`, and pass its image and variable to `kubectl run`."
        ko: "ledger에 요청을 보내 리비전을 남긴 마지막 작업을 찾으세요. `etcdctl get /registry/pods/default/ledger --rev=REVISION`으로 Pod를 읽고, 그 이미지와 환경 변수로 `kubectl run`을 실행하세요."
    explanation:
      en: "The audit log records attempts, and even the code 200 does not prove that a request changed anything. etcd records changes, but not who made them, so you needed both. By default, the API server compacts etcd every five minutes, so in a real cluster you would soon need a backup."
      ko: "감사 로그는 시도를 기록하므로 코드가 200이어도 무언가 바뀌었다는 증거는 아닙니다. etcd는 변경을 기록하지만 누가 했는지는 모릅니다. 그래서 둘 다 필요했습니다. 기본 설정에서는 API 서버가 5분마다 etcd를 컴팩션하므로, 조금만 늦어도 Pod는 백업에만 남습니다."
    checks:
      - id: culprit
        title: {en: You found the job that deleted ledger, ko: ledger를 지운 작업을 찾았다}
        points: 3
        # The audit log names only five jobs, and its codes and URIs rule out all but two.
        answer:
          form:
            type: text
            pattern: '(?:job[- ]?)?([0-9]{5})'
            expects:
              en: The answer is a user, such as job-01234.
              ko: 답은 job-01234 같은 사용자입니다.
          equals: "'job-${culprit}'"
          penalty: 2
      - id: back
        title: {en: ledger is running with its last batch, ko: ledger가 마지막 BATCH 값으로 실행되고 있다}
        points: 4
        pods: {of: pod/ledger, image: nginx, env: {BATCH: "${batch}"}}
