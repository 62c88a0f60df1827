# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: kill-the-leader
steps:
  - etcdctl: endpoint status --cluster -w table
  - fault: {id: crash, kill: etcd/leader}
  - wait: 5s
  - etcdctl: endpoint status --cluster -w table
  - etcdctl: get seq/ --prefix --keys-only --limit=3
  - {task: your-turn, heal: trouble}
  - etcdctl: "move-leader ${etcd.members.filter(m, !m.isLeader)[0].id}"
  - fault: {id: maintenance, kill: "etcd/${etcd.leaderAtTaskStart}"}
answers:
  leader: "${etcd.leader.name}"
  term: "${etcd.term}"
  outage: "${load.writer.outageMs}ms"
equivalent:
  - mutants: [without-step-3]
    because:
      en: The next command, which prints the table, itself waits five seconds for the dead member.
      ko: 다음에 출력하는 표도 죽은 멤버를 5초 동안 기다립니다.
