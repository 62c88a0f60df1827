# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: follow-the-audit-trail, number: "6.4"}
title: {en: Follow the packet and the audit trail, ko: 감사 로그 추적}
minutes: 22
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
    deletes: [pod/web]
    checks:
      - id: deleted
        points: 1
        changed: {of: pod/web, how: deleted, through: api}
      - id: request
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
    checks:
      - id: culprit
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
        points: 4
        pods: {of: pod/ledger, image: nginx, env: {BATCH: "${batch}"}}
