# yaml-language-server: $schema=../../../../schemas/submission.schema.json
apiVersion: labkit.dev/v1
kind: Submission
lab: raft-in-slow-motion
steps:
  - raft: hold
  - etcdctl: put color blue
  - raft: {deliver: 2}
  - fault: {id: crash, kill: etcd/etcd1}
  - start: etcd/etcd3
  - raft: release
  - {task: your-turn, only: {lastLeader: [etcd2, etcd3]}, start: etcd/etcd1}
  - {task: your-turn, only: {lastLeader: [etcd1, etcd3]}, start: etcd/etcd2}
  - {only: {lastLeader: [etcd1, etcd2]}, start: etcd/etcd3}
  - wait: 2m
  - start: etcd/${lastLeader}
answers: {message: AppendEntriesResponse, applied: 1, leader: etcd2, entries: "${badWrites}"}
equivalent:
  - mutants: [step-3.raft.deliver]
    because:
      en: The third message only tells etcd2 to apply an entry that is already in its log.
      ko: 세 번째 메시지는 etcd2의 로그에 이미 있는 것을 적용하라고 알릴 뿐입니다.
