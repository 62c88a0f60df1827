# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: raft-in-slow-motion, number: "2.3"}
title: {en: Raft in slow motion, ko: Raft 슬로모션}
minutes: 25
cluster:
  # The usual ten heartbeats per second would get mixed in with the messages that the student delivers.
  etcd: {members: 3, heartbeatInterval: 3s, electionTimeout: 30s}
variants:
  lastLeader: {choice: [etcd1, etcd2, etcd3]}
  badWrites: {integer: [4, 15]}
setup:
  # The README sends the write to the first address, which must be the leader's.
  - etcdctl: "move-leader ${etcd.members[0].id}"
  - stop: etcd/etcd3
tasks:
  - id: crash
    checks:
      - id: held
        points: 0
        changed: {key: color, to: {value: blue}, while: {fault: hold}}
      - id: killed
        points: 0
        after: [held]
        sometime: task
        while: {fault: hold}
        down: etcd/etcd1
      - id: behind
        points: 0
        after: [killed]
        sometime: task
        cel: "!etcd.members[0].running && etcd.members[2].running && etcd.members[2].lastIndex < etcd.members[1].lastIndex"
        says:
          - en: "etcd3 has not run with a shorter log than etcd2 while etcd1 was down."
            ko: "etcd1이 내려간 동안 etcd3이 etcd2보다 짧은 로그로 실행된 적이 없습니다."
      - id: confirmed
        points: 2
        after: [behind]
        eventually: 2m
        trace: {order: [{to: etcdctl, kind: PutResponse, text: revision=}, {kind: BecomeLeader}]}
        says: [{en: "No election has followed an OK to etcdctl yet.", ko: "etcdctl이 OK를 받은 뒤에 열린 선거가 아직 없습니다."}]
      - id: value
        points: 4
        after: [confirmed]
        eventually: 2m
        etcd: {keys: [{key: color, value: blue}]}
      - id: message
        points: 3
        after: [value]
        answer:
          form:
            type: choice
            options: [AppendEntries, AppendEntriesResponse, Propose, ReadIndex, Vote, VoteResponse]
            aliases:
              AppendEntries: [MsgApp]
              AppendEntriesResponse: [MsgAppResp]
              Vote: [MsgVote]
              VoteResponse: [MsgVoteResp]
          equals: "'AppendEntriesResponse'"
          penalty: 2
      - id: applied
        points: 3
        after: [value]
        answer: {form: {type: number}, equals: "1", penalty: 2}
      - id: leader
        points: 3
        after: [value]
        answer:
          form: {type: choice, options: [etcd1, etcd2, etcd3]}
          oneOf: "[etcd.leader.name, etcd.leader.id]"
          measuredWhen: "!etcd.members[0].running && etcd.leader.name != ''"
          penalty: 2
  - id: your-turn
    setup:
      - wait: {until: "etcd.leader.name != '' && etcd.members.all(m, m.term == etcd.term && m.revision == etcd.revision)", atMost: 5m}
      - {only: {lastLeader: etcd1}, etcdctl: "move-leader ${etcd.members[0].id}"}
      - {only: {lastLeader: etcd2}, etcdctl: "move-leader ${etcd.members[1].id}"}
      - {only: {lastLeader: etcd3}, etcdctl: "move-leader ${etcd.members[2].id}"}
      - wait: 1s
      - stop: "etcd/${etcd.members.filter(m, !m.isLeader)[0].name}"
      - etcdctl: put menu/coffee 4500
      - etcdctl: put menu/tea 4000
      - stop: "etcd/${etcd.members.filter(m, !m.isLeader)[1].name}"
      - {id: script, load: {rate: 1/s, total: "${badWrites}", timeout: 800ms, etcdctl: "put menu/coffee ${n}"}}
      - wait: 16s
      - stop: etcd/${lastLeader}
    checks:
      - id: running
        points: 1
        eventually: 30s
        etcd: {members: 3, inSync: true, keys: [{key: menu/coffee}, {key: menu/tea, value: "4000"}]}
      - id: discarded
        points: 5
        after: [running]
        changed: {key: menu/coffee, to: {value: {$not: "4500"}}, is: 0}
      - id: entries
        points: 4
        after: [discarded]
        answer: {form: {type: number}, equals: "${badWrites} + 0", penalty: 2, freeTries: 2}
