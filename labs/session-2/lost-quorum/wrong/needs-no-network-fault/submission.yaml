# yaml-language-server: $schema=../../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: lost-quorum
# Moves the leader, writes the colors over a healthy network, and replaces a payment with the wrong amount.
steps:
  - {task: partition, etcdctl: "move-leader ${etcd.members[0].id}"}
  - etcdctl: put color green
  - {task: slow, etcdctl: put color blue}
  - {task: your-turn, etcdctl: "put paid/${third}4 850"}
  - etcdctl: del paid/${third}4
  - etcdctl: put paid/${third}4 8500
  - etcdctl: put paid/${first}9 12000
answers: {stale: white, meaning: unknown, twice: ["${second}1", "${third}6"]}
expect: {fails: [partition/cut, slow/held, your-turn/once]}
