# The tasks from which one_judge.rs makes labs. Each check is worth a point. Each way lists what a student does, and the
# points that it deserves. NAME is unique in a lab, COUNT is from 1 to 3, SECONDS is from 5 to 100, and COPIED is the
# output of the previous command, which the student has copied by hand. `run` is on the workstation, and `node` on a node.
workload:
  checks:
    - runs: deployment/NAME
    - pods: {of: deployment/NAME, are: Ready, count: COUNT}
    - pods: {of: deployment/NAME, are: Ready, count: {atLeast: 1}}
    - condition: {of: deployment/NAME, type: Available}
    - {always: 30s, runs: deployment/NAME}
    - has: deployment/NAME
  ways:
    - {points: 6, does: [run: kubectl create deployment NAME --image=nginx --replicas=COUNT]}
    - {points: 1, does: [run: kubectl create deployment NAME --image=busybox --replicas=COUNT -- sh -c 'sleep SECONDS; exit 1']}
    - {points: 1, does: [run: kubectl create deployment NAME --image=busybox --replicas=COUNT -- sleep SECONDS]}
    - {points: 1, does: [run: kubectl create deployment NAME --image=busybox --replicas=COUNT -- false]}
rollout:
  setup:
    - kubectl: create deployment NAME --image=nginx:1.26 --replicas=COUNT
    - kubectl: expose deployment NAME --port=80
    - wait: 10s
  checks:
    - runs: {of: deployment/NAME, image: "nginx:1.27"}
    - {throughout: task, pods: {of: deployment/NAME, are: Ready, count: {atLeast: 1}}}
    - reach: {from: deployment/NAME, to: "http://NAME"}
    - unchanged: {of: [service/NAME]}
  ways:
    - {points: 4, does: [run: kubectl set image deployment/NAME nginx=nginx:1.27]}
    - {points: 3, does: [run: kubectl rollout pause deployment/NAME, run: kubectl set image deployment/NAME nginx=nginx:1.27]}
    - {points: 1, does: [run: kubectl scale deployment/NAME --replicas=0]}
back-off:
  setup:
    - kubectl: create configmap NAME --from-literal=MODE=broken
    - kubectl: create deployment NAME --image=busybox -- sh -c 'test $MODE = good && echo started && sleep 86400'
    - kubectl: set env deployment/NAME --from=configmap/NAME
    - wait: 6m
  checks:
    - runs: deployment/NAME
    - logs: {of: deployment/NAME, output: {contains: started}}
    - changed: {of: configmap/NAME}
  ways:
    - {points: 3, does: [run: 'kubectl patch configmap NAME -p ''{"data": {"MODE": "good"}}''']}
    - {points: 1, does: [run: 'kubectl patch configmap NAME -p ''{"data": {"MODE": "bad"}}''']}
removal:
  setup: [kubectl: create deployment NAME --image=nginx --replicas=COUNT, wait: 10s]
  checks:
    - pods: {of: pods -l app=NAME, are: Ready, count: 0}
    - has: {of: pods -l app=NAME, count: 0}
    - gone: pods -l app=NAME
  ways:
    - {points: 3, does: [run: kubectl delete deployment NAME --wait=false]}
    - {points: 0, does: [run: kubectl delete pods -l app=NAME --wait=false]}
    - {points: 0, does: [run: kubectl delete replicasets -l app=NAME --wait=false]}
memory:
  setup: [kubectl: run NAME --image=busybox -- sleep 86400, wait: 10s]
  checks:
    - exec: {in: pod/NAME, command: test -e /tmp/done}
    - any: [runs: pod/NAME, gone: pod/NAME]
  ways:
    - {points: 2, does: [run: kubectl exec NAME -- touch /tmp/done]}
    - {points: 1, does: [run: kubectl exec NAME -- touch /tmp/other]}
job:
  checks:
    - has: {of: job/NAME, fields: {status: {succeeded: 1}}}
    - event: {reason: Completed, regarding: {kind: Job, name: NAME}}
    - {sometime: task, pods: {of: job/NAME, are: Running}}
    - wrote: {by: scheduler/0, atLeast: 1}
    - trace: {order: [{from: scheduler/0, kind: POST, text: /binding}]}
  ways:
    - {points: 5, does: [run: kubectl create job NAME --image=busybox -- sleep SECONDS]}
    - {points: 3, does: [run: kubectl create job NAME --image=busybox -- sleep 86400]}
kubelet:
  setup: [stop: kubelet/worker1, kubectl: run NAME --image=nginx]
  checks:
    - up: kubelet/worker1
    - {sometime: task, down: kubelet/worker1}
    - all: [runs: pod/NAME, has: pod/NAME]
  ways:
    - {points: 3, does: [start: kubelet/worker1]}
trial:
  checks:
    - runs: pods -l app=NAME
    - after: [c0]
      trial: {does: We replaced the pods., steps: [kubectl: delete pods -l app=NAME], checks: [runs: pods -l app=NAME]}
  ways:
    - {points: 2, does: [run: kubectl create deployment NAME --image=nginx]}
    - {points: 1, does: [run: kubectl run NAME --image=nginx -l app=NAME]}
fault:
  setup: [{id: NAME, load: {rate: 1/s, etcdctl: "put NAME ${n}"}}]
  faults: [{id: NAME-disk, at: 5s, for: 3s, slowDisk: {target: etcd/etcd1, by: 1ms}}]
  checks:
    - load: {id: NAME, acknowledgedLost: 0}
    - etcd: {keys: [key: /registry/configmaps/default/NAME]}
    - {never: 20s, has: secret/NAME}
    - cel: {cel: "c.data.a == 'COUNT'", objects: {c: configmap/NAME}}
  ways:
    - {points: 4, does: [run: kubectl create configmap NAME --from-literal=a=COUNT]}
    - {points: 1, does: [run: kubectl create secret generic NAME]}
date:
  checks:
    - {always: 20s, matches: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: NAME}}}}
    - answer: {id: NAME, equals: {cel: string(c.metadata.creationTimestamp), objects: {c: configmap/NAME}}}
  ways:
    - {points: 2, does: [run: "kubectl create configmap NAME -o jsonpath='{.metadata.creationTimestamp}'", answer: COPIED]}
    - {points: 1, does: [run: kubectl create configmap NAME, answer: "2020-01-01T00:00:00Z"]}
manifests:
  checks: [has: configmap/NAME, applied: all]
  ways:
    - {points: 2, does: [run: kubectl create configmap NAME]}
    - {points: 1, does: [run: kubectl create secret generic NAME]}
cron-job:
  setup:
    - kubectl: create namespace NAME
    - kubectl: create cronjob NAME -n NAME --image=busybox '--schedule=* * * * *' -- sleep 86400
    - wait: 61s
    - kubectl: 'patch cronjob NAME -n NAME -p ''{"spec": {"suspend": true}}'''
  checks: [gone: jobs -n NAME]
  ways:
    - {points: 1, does: [run: kubectl get jobs -n NAME -o name | xargs, run: kubectl delete -n NAME COPIED]}
certificate:
  setup:
    - node: {name: worker1, command: ["cd /root; openssl ecparam -name prime256v1 -genkey -noout -out NAME.key; openssl req -x509 -new -key NAME.key -subj /CN=web -out NAME.crt"]}
  checks: [exec: {in: node/worker1, command: diff /root/NAME.crt /root/NAME.copy}]
  ways:
    - {points: 1, does: [node: cat /root/NAME.crt, node: echo 'COPIED' > /root/NAME.copy]}
random:
  checks: [exec: {in: node/worker1, command: diff /root/NAME /root/NAME.copy}]
  ways:
    - {points: 1, does: [node: openssl rand -hex 4, node: openssl rand -hex 16 | tee /root/NAME, node: echo COPIED > /root/NAME.copy]}
token:
  setup:
    - kubectl: create serviceaccount NAME
    - kubectl: create role NAME --verb=create --resource=configmaps
  checks:
    - can: {as: "system:serviceaccount:default:NAME", verb: create, resource: configmaps, namespace: default}
    - canOnly: {as: "system:serviceaccount:default:NAME", rules: [{verb: create, resource: configmaps, namespace: default}]}
    - requests: {verb: create, resource: rolebindings}
    - has: configmap/NAME
  ways:
    - points: 4
      does:
        - run: kubectl create rolebinding NAME --role=NAME --serviceaccount=default:NAME
        - run: kubectl create token NAME
        - node: 'curl -sk https://10.96.0.1/api/v1/namespaces/default/configmaps -H "Authorization: Bearer COPIED" -H "Content-Type: application/json" -d ''{"metadata": {"name": "NAME"}}'''
    - {points: 2, does: [run: kubectl create rolebinding NAME --clusterrole=edit --serviceaccount=default:NAME]}
file:
  checks:
    - file: {in: node/worker1, path: /root/NAME, lines: COUNT}
    # The script is `test -s "$FILE"`.
    - script: {file: verify.sh, env: {FILE: /root/NAME}, base64: dGVzdCAtcyAiJEZJTEUi}
  ways:
    - {points: 2, does: [node: seq COUNT > /root/NAME]}
    - {points: 1, does: [node: seq 9 > /root/NAME]}
release:
  checks: [release: {name: NAME, chart: nginx, values: {replicaCount: COUNT}}]
  ways:
    - {points: 1, does: [run: helm install NAME nginx --repo https://charts.example.com --set replicaCount=COUNT]}
    - {points: 0, does: [run: helm install NAME nginx --repo https://charts.example.com --set replicaCount=0]}
crash-loop:
  checks:
    - exec: {in: deployment/NAME, command: "true"}
    - cel: {cel: "d.?status.?readyReplicas.orValue(0) == 1", objects: {d: deployment/NAME}}
    - has: {of: deployment/NAME, fields: {status: {readyReplicas: 1}}}
    - all: [runs: deployment/NAME, logs: {of: deployment/NAME, output: {contains: up}}]
    - {when: [replacePods], pods: {of: deployment/NAME, are: Ready}}
    # The script tests that the Deployment in $WORKLOAD has a ready pod.
    - script: {file: verify.sh, env: {WORKLOAD: NAME}, base64: dGVzdCAiJChrdWJlY3RsIGdldCBkZXBsb3ltZW50ICIkV09SS0xPQUQiIC1vIGpzb25wYXRoPSJ7LnN0YXR1cy5yZWFkeVJlcGxpY2FzfSIpIiA9IDE=}
  ways:
    - {points: 6, does: [run: kubectl create deployment NAME --image=busybox -- sh -c 'echo up; sleep 86400']}
    - {points: 0, does: [run: kubectl create deployment NAME --image=busybox -- sh -c 'echo up; sleep SECONDS']}
late-error:
  checks:
    - logs: {of: pod/NAME, output: {contains: started, excludes: error}}
    - logs: {of: pod/NAME, output: {contains: started}}
  ways:
    - {points: 2, does: [run: kubectl run NAME --image=busybox -- sh -c 'echo started; sleep 86400']}
    - {points: 1, does: [run: kubectl run NAME --image=busybox -- sh -c 'echo started; sleep SECONDS; echo error; sleep 86400']}
late-damage:
  setup: [kubectl: create deployment NAME --image=nginx, wait: 10s]
  checks:
    - has: {of: deployment/NAME, fields: {spec: {template: {spec: {containers: [image: busybox]}}}}}
    - {throughout: task, pods: {of: deployment/NAME, are: Ready, count: {atLeast: 1}}}
    - changed: {of: pods -l app=NAME, how: deleted, is: 0}
  ways:
    - points: 1
      does:
        - run: 'kubectl patch deployment NAME -p ''{"spec": {"template": {"spec": {"containers": [{"name": "nginx", "image": "busybox", "args": ["sleep", "SECONDS"]}]}}}}'''
passing-moment:
  setup: [kubectl: run NAME --image=busybox -- sleep 86400, wait: 10s]
  checks:
    - pods: {of: pod/NAME, are: Terminating}
    - has: secret/NAME
  ways:
    - {points: 1, does: [run: kubectl delete pod NAME --wait=false]}
outdated-answer:
  setup: [kubectl: create deployment NAME --image=nginx --replicas=COUNT]
  checks:
    - answer: {id: NAME, equals: {cel: d.spec.replicas, objects: {d: deployment/NAME}}}
    - has: {of: deployment/NAME, fields: {spec: {replicas: 0}}}
  ways:
    - {points: 2, does: [answer: "COUNT", run: kubectl scale deployment NAME --replicas=0]}
    - {points: 1, does: [answer: "COUNT", answer: "7", run: kubectl scale deployment NAME --replicas=0]}
