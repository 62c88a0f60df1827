# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: raft-in-slow-motion, number: "2.3"}
title: {en: Raft in slow motion, ko: Raft 슬로모션}
minutes: 15
objectives:
  - en: You can say after which message etcd acknowledges a write, and which members have the write at that point.
    ko: etcd가 어느 메시지를 받은 뒤에 쓰기를 확인해 주는지, 그때 어느 멤버가 그 쓰기를 가지고 있는지 말할 수 있습니다.
  - en: You can explain why a member that lacks an acknowledged write cannot become the leader.
    ko: 확인된 쓰기가 없는 멤버는 왜 리더가 될 수 없는지 설명할 수 있습니다.
cluster:
  # The usual ten heartbeats per second would get mixed in with the messages that the student delivers.
  etcd: {members: 3, heartbeatInterval: 3s, electionTimeout: 30s}
submission: {allow: [etcdctl, raft, fault, heal, stop, start, wait, fastForward]}
setup:
  # The README sends the write to the first address, which must be the leader's.
  - etcdctl: "move-leader ${etcd.members[0].id}"
  - stop: etcd/etcd3
tasks:
  - id: crash
    title: {en: "Write a value, and lose the leader", ko: "값을 쓰고, 리더를 잃기"}
    hints:
      - afterFailed: confirmed
        en: "Four things have to happen, in this order: etcdctl gets its OK, etcd1 dies, etcd3 starts, and the messages are released. `labkit raft` shows your progress. If etcd1 died before the OK, you have to run `labkit reset`."
        ko: "네 가지 일이 이 순서로 일어나야 합니다. etcdctl이 OK를 받고, etcd1이 죽고, etcd3이 시작되고, 붙잡아 둔 메시지가 풀려야 합니다. 어디까지 왔는지는 labkit raft로 볼 수 있습니다. OK가 나오기 전에 etcd1이 죽었다면 labkit reset으로 새로 시작해야 합니다."
      - afterFailed: confirmed
        en: "If etcd1 died before etcdctl printed OK, start over with `labkit reset`. Deliver messages until `cat answer` shows OK, and only then kill the leader."
        ko: "etcdctl이 OK를 출력하기 전에 etcd1을 죽였다면 labkit reset으로 새로 시작하세요. cat answer에 OK가 나올 때까지 메시지를 전달한 다음에 리더를 죽입니다."
      - afterFailed: message
        en: "The line above each table shows the sender, receiver and type of the message that you delivered. PutResponse does not count, because it goes to etcdctl and not to a member. If the first message was a Propose, you sent the write to a follower, so run `labkit reset` to start over."
        ko: "표 위의 줄에 전달한 메시지의 보낸 멤버, 받은 멤버, 종류가 나옵니다. PutResponse는 멤버가 아니라 etcdctl에게 가는 응답이므로 답이 아닙니다. 첫 메시지가 Propose였다면 팔로워에게 요청한 것이니 labkit reset으로 새로 시작하세요."
      - afterFailed: message
        en: "Was the first message a Propose? If so, etcdctl sent the write to a follower, which responds one message later. Run `labkit reset` to start over, and use the address of etcd1, as the instructions show."
        ko: "Propose라는 메시지가 먼저 나왔나요? 그렇다면 etcdctl이 팔로워에게 요청한 것이고, 팔로워는 메시지 하나만큼 늦게 응답합니다. labkit reset으로 새로 시작해서, 본문에 나온 대로 etcd1의 주소를 쓰세요."
      - afterFailed: applied
        en: "Look at the table below the message that triggered the OK. In how many rows has APPLIED increased?"
        ko: "OK를 가져온 메시지 아래의 표를 보세요. APPLIED 값이 커진 멤버는 몇인가요?"
      - afterFailed: leader
        en: "`labkit raft` shows the role of each member."
        ko: "labkit raft에 각 멤버의 역할이 나옵니다."
    checks:
      - id: confirmed
        title: {en: "etcd acknowledged the write, and then another member became the leader", ko: "etcd가 쓰기를 확인해 준 다음 다른 멤버가 리더가 되었다"}
        points: 2
        eventually: 2m
        trace: {order: [{to: etcdctl, kind: PutResponse, text: revision=}, {kind: BecomeLeader}]}
      - id: value
        title: {en: color is still blue, ko: color는 여전히 blue다}
        points: 4
        after: [confirmed]
        eventually: 2m
        etcd: {keys: [{key: color, value: blue}]}
      - id: message
        title: {en: You found the message that triggered the OK, ko: OK를 가져온 메시지를 찾았다}
        points: 3
        after: [value]
        answer: {id: message, oneOf: "['AppendEntriesResponse', 'AppendEntries Response', 'Append Entries Response']"}
      - id: applied
        title: {en: You counted the members that had applied the write, ko: 그때 쓰기를 적용한 멤버의 수를 맞혔다}
        points: 3
        after: [value]
        answer: {id: applied, equals: "1"}
      - id: leader
        title: {en: You named the new leader, ko: 새 리더의 이름을 맞혔다}
        points: 3
        after: [value]
        answer: {id: leader, oneOf: "[etcd.leader.name, etcd.leader.id]"}
