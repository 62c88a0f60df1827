# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: final-exam, number: "7.1"}
title: {en: Final exam, ko: 기말시험}
minutes: 60
anyOrder: true
cluster:
  etcd: {members: 1}
  apiServer:
    flags:
      authorization-mode: Node,RBAC
      # Task 2 needs etcd's history, however long the student takes.
      etcd-compaction-interval: "0"
      audit-log-path: /var/log/kubernetes/audit.log
      audit-policy-file: |
        apiVersion: audit.k8s.io/v1
        kind: Policy
        omitStages: [RequestReceived]
        rules: [{level: Metadata, namespaces: [task6], resources: [{group: "", resources: [secrets]}]}]
  controllerManager: {}
  scheduler: {}
  controlPlane: {}
  nodes: {count: 2}
  images:
    shop/report:
      logs: [listening on port 8080]
      needs: [{variables: [FORMAT], error: FORMAT is not set}]
      serves: [{port: 8080, paths: {/ready: {body: ok}}}]
# A handout contains the variants and the setup steps, but not these comments. Variants that the page does not show have neutral
# names, with the number of their task.
variants:
  hours: {integer: [2, 12]}
  seconds: {integer: [60, 120]}
  batch: {integer: [2, 9]}
  v2a: {choice: [a, b, c]}      # the number of drafts after the last approved version
  v2b: {integer: [1000, 9999]}  # prices
  v2c: {integer: [1000, 9999]}
  v2d: {integer: [1000, 9999]}
  resource: {choice: [pods, services, persistentvolumeclaims]}
  v3: {choice: [a, b]}          # the binding that grants too much
  v4a: {choice: [a, b]}         # the number of bad revisions, and whether the rollout is paused
  v4b: {integer: [20, 49]}      # the last release that worked
  v5a: {choice: [a, b, c]}      # why the scheduler rejects the pod
  v5b: {choice: [a, b]}         # why the container does not become ready
  node: {choice: [worker1, worker2]}
  v6a: {integer: [100, 399]}    # users in the audit log
  v6b: {integer: [400, 699]}
  v6c: {integer: [700, 999]}
setup:
  - node: {name: master, command: ["mkdir -p /var/backups && cp -r /etc/kubernetes/manifests /var/backups/exam"]}
tasks:
  - id: architecture
    checks:
      - id: events
        points: 4
        exec:
          in: node/master
          command: "ps aux | grep -E '^[^-]*:[0-9]+ kube-apiserver ' | grep -oE ' --event-ttl[= ][^ ]+' | tail -n 1 | grep . || echo no such flag is in effect"
          output: {matches: "[= ]${hours}h(\\s|$)"}
      - id: nodes
        points: 4
        exec:
          in: node/master
          command: "ps aux | grep -E '^[^-]*:[0-9]+ kube-controller-manager ' | grep -oE ' --node-monitor-grace-period[= ][^ ]+' | tail -n 1 | grep . || echo no such flag is in effect"
          output: {matches: "[= ]${seconds}s(\\s|$)"}
      - id: healthy
        points: 2
        after: [events, nodes]
        runs: {of: pods -n kube-system -l tier=control-plane, pods: 4}
  - id: etcd
    setup:
      # Restores the control plane, so that a mistake in task 1 costs no further points.
      - node:
          name: master
          command:
            - >-
              cd /etc/kubernetes/manifests; for file in *; do test -e "/var/backups/exam/$file" || rm -rf "$file"; done;
              cp /var/backups/exam/* .; systemctl start kubelet
      - wait: 40s
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: task2}}}
      - kubectl: create configmap prices -n task2 --from-literal=state=approved --from-literal=coffee=900 --from-literal=tea=800
      - patch: {kind: ConfigMap, namespace: task2, name: prices, patch: {data: {state: draft, coffee: "${v2b}0"}}}
      - patch: {kind: ConfigMap, namespace: task2, name: prices, patch: {data: {state: approved, tea: "${v2c}0"}}}
      - patch: {kind: ConfigMap, namespace: task2, name: prices, patch: {data: {state: draft, coffee: "${v2d}5"}}}
      - {only: {v2a: [b, c]}, patch: {kind: ConfigMap, namespace: task2, name: prices, patch: {data: {tea: null}}}}
      - {only: {v2a: c}, patch: {kind: ConfigMap, namespace: task2, name: prices, patch: {data: {cake: "700"}}}}
      - delete: {kind: ConfigMap, namespace: task2, name: prices}
      - etcdctl: put /batches/${batch}/input done
      - etcdctl: put /batches/${batch}/output done
      - etcdctl: put /batches/${batch}0/input waiting
      - etcdctl: put /batches/1/input waiting
    checks:
      - id: restored
        points: 5
        has: {of: configmap/prices -n task2, fields: {data: {$exactly: {state: approved, coffee: "${v2b}0", tea: "${v2c}0"}}}}
      - id: writes
        points: 2
        answer: {form: {type: number}, equals: "{'a': 4, 'b': 5, 'c': 6}['${v2a}']", penalty: 1, freeTries: 1}
      - id: removed
        points: 3
        etcd:
          keys:
            - {prefix: "/batches/${batch}/", count: 0}
            - {key: "/batches/${batch}0/input", value: waiting}
            - {key: /batches/1/input, value: waiting}
  - id: access
    setup:
      - apply: setup/access.yaml
      - only: {v3: a}
        kubectl: create clusterrolebinding on-call --clusterrole=support --group=ops --serviceaccount=task3:robot
      - only: {v3: b}
        kubectl: create rolebinding on-call -n task3 --clusterrole=support --group=ops --group=system:serviceaccounts:task3
    checks:
      - id: lists
        points: 1
        can: {as: &robot "system:serviceaccount:task3:robot", verb: list, resource: "${resource}", namespace: task3}
      - id: one-namespace
        points: 1
        after: [lists]
        # Other checks judge Secrets and ConfigMaps.
        canOnly: {as: *robot, rules: [{namespace: task3}, {resource: "secrets,configmaps"}]}
      - id: one-verb
        points: 1
        after: [lists]
        can: {as: *robot, verb: "get,watch,create,update,patch,delete,deletecollection", resource: "${resource}", namespace: task3, is: false}
      - id: patches
        points: 1
        can: {as: *robot, verb: patch, resource: configmaps, name: progress, namespace: task3}
      - id: one-object
        points: 1
        after: [patches]
        can: {as: *robot, verb: patch, resource: configmaps, except: [progress], namespace: task3, is: false}
      - id: same-name
        points: 1
        after: [one-object]
        canOnly: {as: *robot, rules: [{namespace: task3}, {verb: "get,list,watch"}, {resource: "${resource}"}]}
      - id: no-secrets
        points: 2
        can: {as: *robot, verb: "get,list,watch", resource: secrets, namespace: task3, is: false}
      - id: ops
        points: 2
        after: [no-secrets]
        can: {as: operator, groups: [ops], verb: "get,list", resource: secrets, namespace: task3}
  - id: controllers
    puzzle: true
    setup:
      - &open-nodes {kubectl: "patch node worker1 worker2 -p '{\"spec\": {\"taints\": null, \"unschedulable\": false}}'"}
      - apply: setup/web.yaml
      - kubectl: annotate deployment web -n task4 kubectl.kubernetes.io/last-applied-configuration-
      - kubectl: create deployment legacy -n task4 --image=nginx --replicas=2
      - wait: 1s
      - kubectl: set env deployment/web -n task4 FORMAT=v${v4b}
      - kubectl: rollout status deployment/web -n task4
      # Tells the original pods from replacements.
      - kubectl: annotate pod -n task4 -l app=legacy original=true
      - kubectl: set env deployment/web -n task4 FORMAT- STYLE=v50
      - wait: 2s
      - {only: {v4a: a}, kubectl: set env deployment/web -n task4 STYLE=v51}
      - {only: {v4a: b}, kubectl: rollout pause deployment/web -n task4}
      - wait: 3s
    checks:
      - id: rolled-back
        points: 4
        of: deployment/web -n task4
        all:
          - has: {fields: {spec: {paused: false}}}
          - hide: wanted
            runs:
              pods: 2
              image: shop/report
              container:
                env: {$exactly: [{name: FORMAT, value: "v${v4b}"}]}
                readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2}
      - id: available
        points: 2
        after: [rolled-back]
        throughout: task
        pods: {of: "pods -n task4 -l app=web,pod-template-hash", are: Ready, count: {atLeast: 2}}
      - id: same-pods
        points: 0
        changed: {of: pods -n task4 -l app=legacy, how: deleted, is: 0}
      - id: retired
        points: 4
        after: [same-pods]
        all:
          - gone: deployment/legacy -n task4
          - gone: replicasets -n task4 -l app=legacy
          - pods: {of: pods -n task4, are: Running, count: 2, fields: {metadata: {annotations: {original: "true"}, ownerReferences: null}}}
  - id: nodes
    puzzle: true
    setup:
      - kubectl: delete namespace task4 --ignore-not-found --wait=false
      - *open-nodes
      - kubectl: label node worker2 pool=reports --overwrite
      - kubectl: taint node worker2 pool=reports:NoSchedule
      - apply: setup/report.yaml
      - kubectl: annotate deployment report -n task5 kubectl.kubernetes.io/last-applied-configuration-
      - only: {v5a: a}
        patch:
          kind: Deployment
          namespace: task5
          name: report
          patch: {spec: {template: {spec: {tolerations: [{key: pool, value: reports, effect: NoExecute}]}}}}
      - only: {v5a: b}
        patch: {kind: Deployment, namespace: task5, name: report, patch: {spec: {template: {spec: {nodeSelector: {disk: ssd}}}}}}
      - only: {v5a: c}
        kubectl: set resources deployment/report -n task5 --requests=cpu=100
      - only: {v5b: a}
        patch:
          kind: Deployment
          namespace: task5
          name: report
          patch: {spec: {template: {spec: {containers: [{name: report, env: [{name: FORMAT, valueFrom: {configMapKeyRef: {key: output}}}]}]}}}}
      - only: {v5b: b}
        patch:
          kind: Deployment
          namespace: task5
          name: report
          patch: {spec: {template: {spec: {containers: [{name: report, readinessProbe: {httpGet: {port: 80}}}]}}}}
      - wait: 2s
      - scale: {kind: Deployment, namespace: task5, name: report, replicas: 1}
      - wait: 2s
    checks:
      - id: same-nodes
        points: 0
        throughout: task
        unchanged: {of: [nodes]}
      - id: scheduled
        points: 3
        after: [same-nodes]
        of: deployment/report -n task5
        all:
          - has: {fields: {spec: {template: {spec: {nodeName: null}}}}}
          - pods: {on: worker2, image: shop/report, count: {atLeast: 1}}
          - {when: [replacePods], pods: {are: Scheduled, count: {atLeast: 1}}}
      - id: reserved
        points: 2
        after: [scheduled]
        pods:
          of: deployment/report -n task5
          count: {atLeast: 1}
          on: worker2
          container: {resources: {requests: {cpu: {$atLeast: 100m}}}}
      - id: ready
        points: 5
        pods:
          of: deployment/report -n task5
          count: {atLeast: 1}
          are: Ready
          image: shop/report
          uses: configmap/report
          container:
            readinessProbe: {httpGet: {$not: null}}
            env: {$not: [{name: FORMAT, value: {$not: null}}]}
  - id: operations
    puzzle: true
    setup:
      - kubectl: delete namespace task5 --ignore-not-found --wait=false
      - *open-nodes
      - kubectl: cordon -l kubernetes.io/hostname!=${node},!node-role.kubernetes.io/control-plane
      - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: task6}}}
      - kubectl: create deployment shop -n task6 --image=nginx --replicas=2
      - kubectl: create poddisruptionbudget shop -n task6 --selector=app=shop --min-available=2
      - kubectl: create rolebinding staff -n task6 --clusterrole=cluster-admin --group=staff
      - kubectl: rollout status deployment/shop -n task6
      - *open-nodes
      - kubectl: create secret generic payment -n task6 --as=user-${v6a} --as-group=staff
      - kubectl: create secret generic payment-old -n task6 --as=user-${v6b} --as-group=staff
      - kubectl: get secret payment -n task6 --as=user-${v6c} --as-group=staff
      - kubectl: delete secret payment -n task6 --wait=false --as=user-${v6b} --as-group=staff
      - kubectl: delete secret payment-old -n task6 --wait=false --as=user-${v6c} --as-group=staff
      - kubectl: delete secret payment -n task6 --wait=false --ignore-not-found --as=user-${v6a} --as-group=staff
      - wait: 5s
    checks:
      - id: empty
        points: 2
        all:
          - has: {of: "node/${node}", fields: {spec: {unschedulable: true}}}
          - pods: {of: pods -n task6 -l pod-template-hash, on: "${node}", count: 0}
          - pods: {of: deployment/shop -n task6, are: Running, count: {atLeast: 2}}
      - id: available
        points: 3
        after: [empty]
        throughout: task
        pods: {of: "pods -n task6 -l app=shop,pod-template-hash", are: Ready, count: {atLeast: 2}}
      - id: budget
        points: 1
        after: [empty]
        throughout: task
        unchanged: {of: [pdb/shop -n task6]}
      - id: who
        points: 4
        answer:
          form:
            type: text
            pattern: '(?:user[- ]?)?([0-9]{3})'
            expects:
              en: The answer is a user, such as user-012.
              ko: 답은 user-012 같은 사용자입니다.
          equals: "'user-${v6b}'"
          penalty: 2
