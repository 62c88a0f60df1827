title:
  en: exec, attach, cp, port-forward, logs and resize
nodes: 1
rows:
- before: kubectl apply -f pods.yaml && kubectl wait --for=condition=Ready pod/web pod/ticker --timeout=60s && kubectl wait --for=jsonpath='{.status.phase}'=Succeeded pod/done --timeout=60s
  run: kubectl exec web -- printenv COLOR HOSTNAME
  files:
    pods.yaml: |
      apiVersion: v1
      kind: Pod
      metadata: {name: web, labels: {app: web}}
      spec:
        containers:
          - {name: web, image: nginx, env: [{name: COLOR, value: blue}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: ticker, labels: {app: ticker}}
      spec:
        containers:
          - {name: tick, image: busybox, command: [sh, -c, 'while true; do echo tick; sleep 1; done']}
          - {name: tock, image: busybox, command: [sh, -c, 'echo tock; sleep infinity']}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: done}
      spec:
        restartPolicy: Never
        containers: [{name: c, image: busybox, command: [sh, -c, 'echo first; echo last']}]
  out: |
    blue
    web
- run: kubectl exec web -- false
  code: 1
  err: |
    command terminated with exit code 1
- run: kubectl exec web -- sh -c 'echo kept >/kept && cd /tmp' && kubectl exec web -- cat /kept
  out: |
    kept
- run: printf 'line one\nline two' | kubectl exec -i web -- cat
  out: |-
    line one
    line two
- run: printf 'echo a\nexit 7\necho b\n' | kubectl exec -i web -- sh
  code: 7
  out: |
    a
  err: |
    command terminated with exit code 7
- run: kubectl exec web -- sh -c 'seq 20000 | tail -n 1; seq 20000' | grep -c .
  out: |
    20001
- run: kubectl exec ticker -c tock -- hostname
  out: |
    ticker
- run: kubectl exec ticker -- true
  err: |
    Defaulted container "tick" out of: tick, tock
- run: kubectl exec done -- true
  code: 1
  err: |
    error: cannot exec into a container in a completed pod; current phase is Succeeded
- run: kubectl exec web
  code: 1
  err: |
    error: you must specify at least one command for the container
- run: KUBECTL_REMOTE_COMMAND_WEBSOCKETS=false kubectl exec web -- true
  code: 1
  err: |
    Error from server (BadRequest): unable to upgrade: only WebSocket is supported, which kubectl uses by default since 1.30
- about: A client that disconnects in the middle does not affect later ones.
  run: kubectl exec web -- yes
  stop_after_lines: 1
  out: |
    y
- run: kubectl exec web -- echo on
  out: |
    on
- run: kubectl attach ticker -c tick --quiet
  stop_after_lines: 2
  out: |
    tick
    tick
- run: echo said | kubectl run echoer -i --quiet --rm --restart=Never --image=busybox -- cat
  out: |
    said
- run: kubectl attach done
  code: 1
  err: |
    error: cannot attach a container in a completed pod; current phase is Succeeded
- run: kubectl cp local.txt web:/tmp/there.txt && kubectl cp local.txt web:/tmp && kubectl exec web -- ls /tmp
  files:
    local.txt: |
      from here
  out: |
    local.txt
    there.txt
- before: kubectl exec web -- sh -c 'mkdir -p /srv/data/sub; echo one >/srv/data/a; seq 50000 >/srv/data/sub/b'
  run: kubectl cp web:/srv/data back >/dev/null && cat back/a && grep -c . back/sub/b
  out: |
    one
    50000
- run: kubectl cp back web:/tmp/again && kubectl exec web -- tail -n 1 /tmp/again/sub/b
  out: |
    50000
- run: kubectl cp local.txt web:/nope/deep/there.txt
  code: 1
  err: |
    tar: can't change directory to '/nope/deep': No such file or directory
    command terminated with exit code 1
- run: |
    kubectl port-forward pod/web :80 >ports.log 2>/dev/null & until grep -qs Forwarding ports.log; do sleep 0.1; done
    port=$(sed -nE 's/.*127.0.0.1:([0-9]+).*/\1/p' ports.log); rm ports.log
    curl -s -w '%{http_code}\n' http://127.0.0.1:$port/ http://127.0.0.1:$port/nope; kill $! 2>/dev/null; true
  out: |
    <title>Welcome to nginx!</title>
    <h1>Welcome to nginx!</h1>
    200
    <html>
    <head><title>404 Not Found</title></head>
    <body>
    <center><h1>404 Not Found</h1></center>
    <hr><center>nginx/1.29.4</center>
    </body>
    </html>
    404
- before: kubectl expose pod web --port=8000 --target-port=80
  run: |
    kubectl port-forward service/web :8000 >ports.log 2>/dev/null & until grep -qs Forwarding ports.log; do sleep 0.1; done
    port=$(sed -nE 's/.*127.0.0.1:([0-9]+).*/\1/p' ports.log); rm ports.log
    curl -s -w '%{http_code}\n' http://127.0.0.1:$port/ http://127.0.0.1:$port/nope; kill $! 2>/dev/null; true
  out: |
    <title>Welcome to nginx!</title>
    <h1>Welcome to nginx!</h1>
    200
    <html>
    <head><title>404 Not Found</title></head>
    <body>
    <center><h1>404 Not Found</h1></center>
    <hr><center>nginx/1.29.4</center>
    </body>
    </html>
    404
- run: |
    kubectl port-forward pod/web :81 >ports.log 2>/dev/null & until grep -qs Forwarding ports.log; do sleep 0.1; done
    port=$(sed -nE 's/.*127.0.0.1:([0-9]+).*/\1/p' ports.log); rm ports.log
    curl -s -w '%{http_code}\n' http://127.0.0.1:$port/; kill $! 2>/dev/null; true
  out: |
    000
- run: kubectl logs done
  out: |
    first
    last
- run: kubectl logs done -f
  out: |
    first
    last
- run: kubectl logs done --tail=1
  out: |
    last
- run: kubectl logs done --limit-bytes=3
  out: fir
- run: kubectl logs done --since-time=2099-01-01T00:00:00Z
- run: kubectl logs done --timestamps
  out: |
    <time> first
    <time> last
- run: kubectl logs ticker --all-containers --since=1h | sort -u
  out: |
    tick
    tock
- run: kubectl logs -l app=ticker --prefix --all-containers | sort -u
  out: |
    [pod/ticker/tick] tick
    [pod/ticker/tock] tock
- run: kubectl logs ticker -c tock --previous
  code: 1
  err: |
    Error from server (BadRequest): previous terminated container "tock" in pod "ticker" not found
- about: The log ends when its container does.
  run: kubectl logs ticker -c tick -f --tail=0 | { read -r line; echo $line; kubectl delete pod ticker --grace-period=1; cat >/dev/null; }
  out: |
    tick
    pod "ticker" deleted from default namespace
- since: 32
  before: kubectl apply -f sized.yaml && kubectl wait --for=condition=Ready pod/sized --timeout=60s
  run: kubectl patch pod sized --subresource resize --patch "$(sed -n s/100m/200m/gp sized.yaml)"
  files:
    sized.yaml: |
      apiVersion: v1
      kind: Pod
      metadata: {name: sized}
      spec: {containers: [{name: c, image: nginx, resources: {requests: {cpu: 100m}, limits: {cpu: 100m}}}]}
  out: |
    pod/sized patched
- since: 32
  before: kubectl wait --for=jsonpath='{.status.containerStatuses[0].resources.limits.cpu}'=200m pod/sized --timeout=60s
  run: kubectl exec sized -- cat /sys/fs/cgroup/cpu.max
  out: |
    20000 100000
