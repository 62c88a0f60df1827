title:
  en: Into containers
  ko: 컨테이너 안으로
nodes: 1
rows:
- before: kubectl run web --image=nginx:1.27 && kubectl wait --for=condition=Ready pod/web --timeout=60s
  run: kubectl exec web -- echo hi
  out: |
    hi
- run: echo heard | kubectl exec -i web -- cat
  out: |
    heard
- run: kubectl exec web -- sh -c 'echo out; echo wrong >&2; exit 3'
  code: 3
  out: |
    out
  err: |
    wrong
    command terminated with exit code 3
- run: kubectl exec web -c nope -- ls
  code: 1
  err: |
    Error from server (BadRequest): container nope is not valid for pod web
- run: kubectl exec nope -- ls
  code: 1
  err: |
    Error from server (NotFound): pods "nope" not found
- run: kubectl exec web -- nosuch
  code: 1
  err: |
    labkit: no program nosuch is simulated here. A real system may have it
    error: Internal error occurred: Internal error occurred: error executing command in container: failed to exec in container: failed to start exec "<id>": OCI runtime exec failed: exec failed: unable to start container process: exec: "nosuch": executable file not found in $PATH: unknown
- run: kubectl exec deploy/nope -- ls
  code: 1
  err: |
    Error from server (NotFound): deployments.apps "nope" not found
- run: kubectl logs web -f
  stop_after_lines: 1
  out: |
    /docker-entrypoint.sh: /docker-entrypoint.d/ is not empty, will attempt to perform configuration
- before: kubectl create -f talk.yaml && kubectl wait --for=condition=Ready pod/talk --timeout=60s
  run: echo hello | kubectl attach -i talk
  files:
    talk.yaml: |
      apiVersion: v1
      kind: Pod
      metadata: {name: talk}
      spec:
        containers: [{name: c, image: busybox:1.36, command: [cat], stdin: true}]
  stop_after_lines: 1
  out: |
    hello
  err: |
    If you don't see a command prompt, try pressing enter.
- run: kubectl attach nope
  code: 1
  err: |
    Error from server (NotFound): pods "nope" not found
- run: kubectl cp note.txt web:/tmp/note.txt && kubectl exec web -- cat /tmp/note.txt
  files:
    note.txt: |
      written outside
  out: |
    written outside
- run: kubectl cp web:/tmp/note.txt back.txt >/dev/null && cat back.txt
  out: |
    written outside
- run: kubectl exec web -- tar cf - /tmp/nope >/dev/null
  code: 1
  err: |
    tar: /tmp/nope: No such file or directory
    tar: error exit delayed from previous errors
    command terminated with exit code 1
- run: kubectl port-forward pod/web :80 >ports.log & until grep -qs Forwarding ports.log; do sleep 0.1; done; curl -s http://127.0.0.1:$(sed -nE 's/.*127.0.0.1:([0-9]+).*/\1/p' ports.log); kill $!
  out: |
    <title>Welcome to nginx!</title>
    <h1>Welcome to nginx!</h1>
- run: kubectl debug web --image=busybox:1.36 --target=web --container=probe --profile=general -- sleep 1d
  out: |
    Targeting container "web". If you don't see processes from this container it may be because the container runtime doesn't support this feature.
  err: |
    Warning: labkit: spec.ephemeralContainers[0].targetContainerName does not have its full effect. The container sees the target's processes, but a server such as nginx is one process without workers.
- before: kubectl wait --for=jsonpath='{.status.ephemeralContainerStatuses[0].state.running.startedAt}' pod/web --timeout=30s
  run: kubectl exec web -c probe -- hostname
  out: |
    web
- run: kubectl describe pod web | sed -n '/^Ephemeral/,/^Conditions/p'
  out: |
    Ephemeral Containers:
      probe:
        Container ID:  containerd://<id>
        Image:  busybox:1.36
        Image ID:  docker.io/library/busybox@sha256:<id>
        Port:  <none>
        Host Port:  <none>
        Command:
          sleep
          1d
        State:  Running
          Started:  <date>
        Ready:  False
        Restart Count:  0
        Environment:  <none>
        Mounts:  <none>
    Conditions:
- run: printf 'echo inside\nexit 4\n' | kubectl debug web -i --quiet --image=busybox:1.36 --container=shell --profile=general
  out: |
    inside
- before: kubectl wait --for=jsonpath='{.status.ephemeralContainerStatuses[1].state.terminated.exitCode}' pod/web --timeout=30s
  run: kubectl get pod web -o jsonpath='{range .status.ephemeralContainerStatuses[*]}{.name} {.state.terminated.exitCode}{"\n"}{end}'
  out: |
    probe
    shell 4
- run: kubectl logs web -c shell
  out: |
    inside
- run: kubectl debug web --image=busybox:1.36 --target=nope --container=lost --profile=general
  code: 1
  out: |
    Targeting container "nope". If you don't see processes from this container it may be because the container runtime doesn't support this feature.
  err: |
    The Pod "web" is invalid: spec.ephemeralContainers[2].targetContainerName: Not found: "nope"
- run: kubectl debug web --image=busybox:1.36 --container=probe --profile=general
  code: 1
  err: |+
    The Pod "web" is invalid: spec.ephemeralContainers: Forbidden: existing ephemeral containers "probe" may not be changed

- run: kubectl get events --field-selector involvedObject.fieldPath=spec.ephemeralContainers{probe} -o custom-columns=REASON:.reason --no-headers
  out: |
    Pulled
    Created
    Started
- run: kubectl get pod web --no-headers
  out: |
    web  1/1  Running  0  <age>
