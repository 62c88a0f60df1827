# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: raft-in-slow-motion, number: "2.3"}
title: {en: Raft in slow motion, ko: Raft 슬로모션}
minutes: 25
objectives:
  - en: You can say after which message etcd acknowledges a write, and which members have the write at that point.
    ko: etcd가 어느 메시지를 받은 뒤에 쓰기를 확인해 주는지, 그때 어느 멤버가 그 쓰기를 가지고 있는지 말할 수 있습니다.
  - en: You can explain why a member that lacks an acknowledged write cannot become the leader.
    ko: 확인된 쓰기가 없는 멤버는 왜 리더가 될 수 없는지 설명할 수 있습니다.
cluster:
  # The usual ten heartbeats per second would get mixed in with the messages that the student delivers.
  etcd: {members: 3, heartbeatInterval: 3s, electionTimeout: 30s}
variants:
  lastLeader: {choice: [etcd1, etcd2, etcd3]}
  badWrites: {integer: [4, 15]}
submission:
  continues: ["15910098642496005586", "16910772146752457466"]
setup:
  # The README sends the write to the first address, which must be the leader's.
  - etcdctl: "move-leader ${etcd.members[0].id}"
  - stop: etcd/etcd3
tasks:
  - id: crash
    title: {en: "Write a value, and lose the leader", ko: "값을 쓰고, 리더를 잃기"}
    hints:
      - afterFailed: held
        en: "Five things have to happen, in this order: you hold the messages, etcdctl gets its OK, etcd1 dies, etcd3 starts, and you release the messages. To start again, run `labkit reset --task`."
        ko: "다섯 가지 일이 이 순서로 일어나야 합니다. 메시지를 붙잡고, etcdctl이 OK를 받고, etcd1이 죽고, etcd3이 시작되고, 메시지를 풉니다. 다시 하려면 `labkit reset --task`를 실행하세요."
      - afterFailed: confirmed
        en: "An election takes up to a minute in this lab, and needs two running members. If etcd1 died before etcdctl printed OK, run `labkit reset --task`."
        ko: "이 실습에서는 선거에 1분까지 걸리고, 멤버 둘이 실행 중이어야 합니다. etcdctl이 OK를 출력하기 전에 etcd1이 죽었다면 `labkit reset --task`를 실행하세요."
      - afterFailed: message
        en: "The line above each table shows the sender, receiver and type of the message that you delivered. PutResponse does not count, because it goes to etcdctl and not to a member."
        ko: "표 위의 줄에 전달한 메시지의 보낸 멤버, 받은 멤버, 종류가 나옵니다. PutResponse는 멤버가 아니라 etcdctl에게 가는 응답이므로 답이 아닙니다."
      - afterFailed: message
        en: "Was the first message a Propose? If so, etcdctl sent the write to a follower, which responds one message later. Run `labkit reset --task`, and use the address of etcd1, as the instructions show."
        ko: "Propose라는 메시지가 먼저 나왔나요? 그렇다면 etcdctl이 팔로워에게 요청한 것이고, 팔로워는 메시지 하나만큼 늦게 응답합니다. `labkit reset --task`를 실행하고, 본문에 나온 대로 etcd1의 주소를 쓰세요."
      - afterFailed: applied
        en: "Look at the table below the message that triggered the OK. In how many rows has APPLIED increased?"
        ko: "OK를 가져온 메시지 아래의 표를 보세요. APPLIED 값이 커진 멤버는 몇인가요?"
      - afterFailed: leader
        en: "`labkit raft` shows the role of each member."
        ko: "labkit raft에 각 멤버의 역할이 나옵니다."
    checks:
      - id: held
        points: 0
        changed: {key: color, to: {value: blue}, while: {fault: hold}}
      - id: killed
        title: {en: You killed etcd1 before you released the messages, ko: 메시지를 풀기 전에 etcd1을 죽였다}
        points: 0
        after: [held]
        sometime: task
        while: {fault: hold}
        down: etcd/etcd1
      - id: behind
        title: {en: "etcd3 came back without the write while etcd1 was down", ko: "etcd1이 내려간 동안 etcd3이 쓰기 없이 돌아왔다"}
        points: 0
        after: [killed]
        sometime: task
        cel: "!etcd.members[0].running && etcd.members[2].running && etcd.members[2].lastIndex < etcd.members[1].lastIndex"
        says:
          - en: "etcd3 has not run with a shorter log than etcd2 while etcd1 was down."
            ko: "etcd1이 내려간 동안 etcd3이 etcd2보다 짧은 로그로 실행된 적이 없습니다."
      - id: confirmed
        title: {en: "etcd acknowledged the write, and then another member became the leader", ko: "etcd가 쓰기를 확인해 준 다음 다른 멤버가 리더가 되었다"}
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
        title: {en: You found the message that triggered the OK, ko: OK를 가져온 메시지를 찾았다}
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
        title: {en: You counted the members that had applied the write, ko: 그때 쓰기를 적용한 멤버의 수를 맞혔다}
        points: 3
        after: [value]
        answer: {form: {type: number}, equals: "1", penalty: 2}
      - id: leader
        title: {en: You named the new leader, ko: 새 리더의 이름을 맞혔다}
        points: 3
        after: [value]
        answer:
          form: {type: choice, options: [etcd1, etcd2, etcd3]}
          oneOf: "[etcd.leader.name, etcd.leader.id]"
          measuredWhen: "!etcd.members[0].running && etcd.leader.name != ''"
          penalty: 2
  - id: your-turn
    title: {en: "Your turn: choose the log that survives", ko: "직접 해 보기: 살아남을 로그 고르기"}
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
    hints:
      - afterFailed: running
        en: "One member alone cannot elect a leader, so it is safe to start it, look at it, and stop it again."
        ko: "멤버 하나만으로는 리더를 뽑을 수 없습니다. 그러니 하나씩 시작해서 살펴보고 다시 멈추는 것은 안전합니다."
      - en: "Compare the three values of LAST INDEX in `labkit raft`. An acknowledged entry is in at least two logs. For each pair of members, which one would win the election?"
        ko: "`labkit raft`에서 세 멤버의 마지막 인덱스를 비교하세요. 확인된 항목은 적어도 두 로그에 있습니다. 멤버를 둘씩 짝지으면 각각 누가 선거에서 이길까요?"
      - en: "Start the two members with the shorter logs, and run `labkit clock +2m`. Start the third only when there is a leader. The script's entries are the difference between the longest log and the second longest."
        ko: "로그가 짧은 두 멤버를 시작하고 `labkit clock +2m`을 실행하세요. 세 번째 멤버는 리더가 뽑힌 뒤에 시작합니다. 가장 긴 로그와 두 번째로 긴 로그의 차이가 스크립트가 쓴 항목의 수입니다."
    explanation:
      en: "Only ${lastLeader} had the script's entries. As the leader, it would have committed them, although no client ever got an OK. As a follower, it had to replace them with the new leader's entries. The acknowledged prices were in two logs, so no election could have removed their entries."
      ko: "스크립트가 쓴 항목은 ${lastLeader}에만 있었습니다. 이 멤버가 리더가 되었다면 OK를 받은 적 없는 그 항목들도 커밋되었겠지만, 팔로워가 되었으므로 새 리더의 항목으로 덮어썼습니다. 확인된 가격은 두 로그에 있었으니 누가 리더가 되어도 로그에서 사라지지 않습니다."
    checks:
      - id: running
        title: {en: All three members are running and have the same log, ko: 세 멤버가 모두 실행 중이고 로그가 같다}
        points: 1
        eventually: 30s
        etcd: {members: 3, inSync: true, keys: [{key: menu/coffee}, {key: menu/tea, value: "4000"}]}
      - id: discarded
        title: {en: "The script's writes never took effect", ko: 스크립트의 쓰기가 한 번도 적용되지 않았다}
        points: 5
        after: [running]
        changed: {key: menu/coffee, to: {value: {$not: "4500"}}, is: 0}
      - id: entries
        title: {en: "You counted the script's entries", ko: 스크립트가 쓴 항목의 수를 맞혔다}
        points: 4
        after: [discarded]
        answer: {form: {type: number}, equals: "${badWrites} + 0", penalty: 2, freeTries: 2}
