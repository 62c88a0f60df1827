# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: time-machine
# Types in prices that it got elsewhere, and requests the compaction itself.
steps:
  - {task: bring-back, kubectl: create configmap prices --from-literal=coffee=4500 --from-literal=tea=4000 --from-literal=cake=6000}
  - {task: too-late, etcdctl: compaction 13}
answers: {who: apiServer}
expect: {fails: [bring-back/looked, too-late/compacted, your-turn/started]}
