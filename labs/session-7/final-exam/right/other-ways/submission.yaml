# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: final-exam
# Repairs a mistake in the scheduler last, lets robot get progress, corrects web by hand, recreates report, and drains the node.
steps:
  - task: architecture
    node: {name: master, command: ['sed -i ''s/^    - kube-apiserver$/&\n    - --event-ttl=${hours}h/'' /etc/kubernetes/manifests/kube-apiserver.yaml']}
  - node: {name: master, command: ['sed -i ''s/^    - kube-controller-manager$/&\n    - --node-monitor-grace-period=${seconds}s/'' /etc/kubernetes/manifests/kube-controller-manager.yaml']}
  - node: {name: master, command: ['sed -i ''s/^    - kube-scheduler$/&\n    - --event-ttl=${hours}h/'' /etc/kubernetes/manifests/kube-scheduler.yaml']}
  - wait: 60s
  - node: {name: master, command: [sed -i /event-ttl/d /etc/kubernetes/manifests/kube-scheduler.yaml]}
  - task: etcd
    kubectl: create configmap prices -n task2 --from-literal=state=approved --from-literal=coffee=${v2b}0 --from-literal=tea=${v2c}0
  - etcdctl: del --prefix /batches/${batch}/
  - task: access
    apply:
      namespace: task3
      manifest:
        - apiVersion: rbac.authorization.k8s.io/v1
          kind: Role
          metadata: {name: robot}
          rules:
            - {apiGroups: [""], resources: ["${resource}"], verbs: [list]}
            - {apiGroups: [""], resources: [configmaps], resourceNames: [progress], verbs: [get, patch]}
        - apiVersion: rbac.authorization.k8s.io/v1
          kind: RoleBinding
          metadata: {name: robot}
          roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: robot}
          subjects: [{kind: ServiceAccount, name: robot, namespace: task3}]
  - {only: {v3: a}, patch: {kind: ClusterRoleBinding, name: on-call, patch: {subjects: [{kind: Group, name: ops}]}}}
  - {only: {v3: b}, patch: {kind: RoleBinding, namespace: task3, name: on-call, patch: {subjects: [{kind: Group, name: ops}]}}}
  - {task: controllers, kubectl: delete deployment legacy -n task4 --cascade=orphan}
  - kubectl: delete replicaset -l app=legacy -n task4 --cascade=orphan
  - {only: {v4a: b}, kubectl: rollout resume deployment/web -n task4}
  - kubectl: set env deployment/web -n task4 STYLE- FORMAT=v${v4b}
  - {task: nodes, kubectl: delete deployment report -n task5}
  - create:
      manifest:
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: report, namespace: task5}
        spec:
          selector: {matchLabels: {app: report}}
          template:
            metadata: {labels: {app: report}}
            spec:
              nodeSelector: {kubernetes.io/hostname: worker2}
              tolerations: [{key: pool, operator: Exists}]
              containers:
                - name: report
                  image: shop/report
                  env: [{name: FORMAT, valueFrom: {configMapKeyRef: {name: report, key: format}}}]
                  resources: {requests: {cpu: "0.5"}}
                  readinessProbe: {httpGet: {path: /ready, port: 8080}}
  - {task: operations, kubectl: scale deployment shop -n task6 --replicas=3}
  - kubectl: drain ${node}
answers:
  writes: {cel: "{'a': 4, 'b': 5, 'c': 6}['${v2a}']"}
  who: user-${v6b}
