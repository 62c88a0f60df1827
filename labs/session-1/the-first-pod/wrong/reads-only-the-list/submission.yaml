# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: the-first-pod
# Expects a kubelet in the list, misses etcd, and assumes that every pod on the master was created from a file.
steps:
  - {task: first, fault: {id: crash, kill: apiServer/0}}
answers: {everywhere: kubelet, missing: etcd, range: 10.244.2.0/24, files: 5}
expect: {fails: [map/everywhere, map/missing, first/files, your-turn/complete]}
