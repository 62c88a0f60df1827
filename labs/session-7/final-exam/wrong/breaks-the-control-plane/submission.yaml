# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: final-exam
# Gives each flag to the wrong component, so that both exit. The other tasks still earn their points.
steps:
  - task: architecture
    node: {name: master, command: ['sed -i ''s/^    - kube-apiserver$/&\n    - --node-monitor-grace-period=${seconds}s/'' /etc/kubernetes/manifests/kube-apiserver.yaml']}
  - node: {name: master, command: ['sed -i ''s/^    - kube-controller-manager$/&\n    - --event-ttl=${hours}h/'' /etc/kubernetes/manifests/kube-controller-manager.yaml']}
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
            - {apiGroups: [""], resources: [configmaps], resourceNames: [progress], verbs: [patch]}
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
  - kubectl: rollout undo deployment/web -n task4 --to-revision=2
  - task: nodes
    patch:
      kind: Deployment
      namespace: task5
      name: report
      patch:
        spec:
          template:
            spec:
              nodeSelector: {disk: null}
              tolerations: [{key: pool, value: reports, effect: NoSchedule}]
              containers:
                - name: report
                  env: [{name: FORMAT, valueFrom: {configMapKeyRef: {key: format}}}]
                  resources: {requests: {cpu: 100m}}
                  readinessProbe: {httpGet: {port: 8080}}
  - {task: operations, kubectl: "cordon ${node}"}
  - kubectl: rollout restart deployment/shop -n task6
answers:
  writes: {cel: "{'a': 4, 'b': 5, 'c': 6}['${v2a}']"}
  who: user-${v6b}
expect: {fails: [architecture/events, architecture/nodes]}
