# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: kill-the-leader, number: "2.4"}
title: {en: Kill the leader mid-write, ko: 쓰기 도중 리더 죽이기}
minutes: 25
objectives:
  - en: You can say which failures an acknowledged write survives, and what you know about a write that was never acknowledged.
    ko: 확인(acknowledge)된 쓰기가 무엇을 견디는지, 확인받지 못한 쓰기에 대해서는 무엇을 알 수 있는지 말할 수 있습니다.
  - en: You can measure how long etcd is unavailable for writes while it elects a new leader.
    ko: etcd가 새 리더를 뽑는 동안 쓰기가 얼마나 멈추는지 잴 수 있습니다.
  - en: You can find the leader and the term with etcdctl, and explain why the term may increase by more than one.
    ko: etcdctl에서 리더와 TERM을 읽고, TERM이 왜 1보다 많이 오를 수 있는지 설명할 수 있습니다.
cluster:
  etcd: {members: 3}
variants:
  trouble: {choice: [frozen, cut-off]}
submission:
  continues: ["3333265684686311683", "12203531994427843098"]
  # In earlier versions of this lab, the leader died automatically a few seconds after the start.
  earlier: [{wait: 4s}, {fault: {id: crash, kill: etcd/leader}}, {wait: 5s}]
setup:
  # The writer runs for an hour, so that the student can kill the leader at any time.
  - {id: writer, load: {rate: 20/s, total: 72000, timeout: 500ms, etcdctl: "put seq/${n} ${n}"}}
tasks:
  - id: survive
    title: {en: Survive the loss of the leader, ko: 리더 없이 살아남기}
    hints:
      - afterFailed: crashed
        en: "The leader keeps running until you kill it. `labkit fault` lists the members."
        ko: "리더는 스스로 죽지 않습니다. 멤버 목록은 `labkit fault`로 볼 수 있습니다."
      - afterFailed: outage
        en: "While two of the three members are down, there is no majority, and no number is accepted. An outage cannot be undone, so run `labkit reset --task`. Kill only the leader."
        ko: "멤버 셋 중 둘이 죽어 있는 동안에는 과반이 없어 번호가 하나도 확인되지 않습니다. 지난 일은 되돌릴 수 없으니 `labkit reset --task`를 실행하고 리더 하나만 죽이세요."
      - afterFailed: outage-measured
        en: "etcd records the revision of each write, but not its time. Add a timestamp to each line of the watch, as the instructions show, and look for the largest gap. If the watch was not running during the pause, run `labkit reset --task`."
        ko: "번호에는 기록된 리비전만 남고 시각은 남지 않습니다. 본문에 나온 대로 watch의 각 줄 앞에 시각을 붙이고, 간격이 가장 큰 곳을 찾아보세요. 쓰기가 멈춘 동안 watch를 실행하고 있지 않았다면 `labkit reset --task`를 실행하세요."
      - afterFailed: new-leader
        en: "In the output of `etcdctl endpoint status --cluster -w table`, one row shows true under IS LEADER. `etcdctl member list -w table` shows the name for that ID."
        ko: "etcdctl endpoint status --cluster -w table의 IS LEADER 열을 보세요. 그 ID의 이름은 etcdctl member list -w table에 있습니다."
      - afterFailed: new-term
        en: "The term is in the RAFT TERM column of the same table. Read it after the election, not before."
        ko: "TERM은 같은 표의 RAFT TERM 열에 있습니다. 선거 전이 아니라 선거 후의 값을 읽으세요."
    checks:
      # The checks below are meaningless while the first leader is still running.
      - id: crashed
        title: {en: You killed the leader, ko: 리더를 죽였다}
        points: 0
        sometime: task
        cel: "etcd.members.exists(m, m.role == 'down') && !etcd.members.exists(m, m.role in ['leader', 'candidate'])"
        says: [{en: "No leader has been killed so far.", ko: "아직 죽은 리더가 없습니다."}]
      - id: majority
        title: {en: The other two members kept running, ko: 나머지 두 멤버는 계속 실행 중이었다}
        points: 0
        after: [crashed]
        throughout: task
        cel: "size(etcd.members.filter(m, m.running)) >= 2"
        says:
          - en: "Fewer than two members were running."
            ko: "실행 중인 멤버가 둘이 되지 않았습니다."
      - id: term-grew
        title: {en: A new term has begun, ko: 새 TERM이 시작되었다}
        points: 1
        after: [majority]
        eventually: 10s
        etcd: {leader: true, termGrew: true}
      - id: no-write-lost
        title: {en: No acknowledged number is lost, ko: 확인된 번호는 하나도 사라지지 않는다}
        points: 6
        after: [term-grew]
        load: {id: writer, acknowledgedLost: 0}
      - id: outage
        title: {en: Writes pause for five seconds at most, ko: 쓰기가 멈추는 시간은 길어야 5초다}
        points: 2
        after: [term-grew]
        # The vote may be split once, which adds another one to two seconds.
        load: {id: writer, outageAtMost: 5s}
      - id: outage-measured
        title: {en: You measured the pause (±1 s), ko: 멈춘 시간을 직접 쟀다(±1초)}
        points: 2
        after: [term-grew]
        live: true
        # The watch may show a write whose response was lost. Then the writer waits up to half a second longer than the watch shows.
        answer: {id: outage, form: {type: number, unit: seconds}, equals: "load.writer.outage", tolerance: 1, penalty: 1}
      - id: new-leader
        title: {en: You named the new leader, ko: 새 리더의 이름을 맞혔다}
        points: 2
        after: [term-grew]
        live: true
        answer:
          id: leader
          form: {type: choice, options: [etcd1, etcd2, etcd3]}
          oneOf: "[etcd.leader.name, etcd.leader.id]"
          measuredWhen: &new-leader "etcd.term > etcd.termAtTaskStart && !(etcd.leader.name in ['', etcd.leaderAtTaskStart])"
          penalty: 1
      - id: new-term
        title: {en: You read its term, ko: 새 리더의 TERM을 읽었다}
        points: 2
        after: [term-grew]
        live: true
        answer:
          id: term
          form: {type: number}
          equals: "etcd.term"
          measuredWhen: *new-leader
          penalty: 1
          freeTries: 1
  - id: your-turn
    title: {en: "Your turn: take the leader down without a pause", ko: "직접 해 보기: 쓰기를 멈추지 않고 리더 내리기"}
    setup:
      - stop: load/writer
      - wait: {until: "etcd.leader.name != ''", atMost: 30s}
      - only: {trouble: frozen}
        fault: {id: trouble, pause: "etcd/${etcd.members.filter(m, !m.isLeader)[1].name}"}
      - only: {trouble: cut-off}
        fault:
          id: trouble
          partition: "${etcd.members.filter(m, !m.isLeader)[1].name} | ${etcd.members.filter(m, !m.isLeader)[0].name}, ${etcd.leader.name}"
    hints:
      - afterFailed: stopped
        en: "Before you kill anything: can the other two members carry on alone? And what were they waiting for during the pause that you measured?"
        ko: "죽이기 전에 생각해 보세요. 나머지 두 멤버만으로 계속 동작할 수 있나요? 앞에서 쓰기가 멈춘 동안 멤버들은 무엇을 기다렸나요?"
      - en: "`etcdctl endpoint health` tests each member, and `labkit fault` lists what is broken. A leader can also hand over its role: look for the command in `etcdctl --help`."
        ko: "`etcdctl endpoint health`는 멤버를 하나씩 검사하고, `labkit fault`는 장애를 보여 줍니다. 리더는 역할을 넘겨줄 수도 있습니다. `etcdctl --help`에서 명령을 찾아보세요."
      - en: "Run `labkit fault heal`, and wait until all members are healthy. Run `etcdctl move-leader ID` with a follower's ID. Then kill the old leader by its name, because etcd/leader now means the new one."
        ko: "`labkit fault heal`을 실행하고 모든 멤버가 정상이 될 때까지 기다리세요. 팔로워의 ID로 `etcdctl move-leader ID`를 실행한 다음, 예전 리더를 이름으로 지정해서 죽이세요. etcd/leader는 이제 새 리더를 가리킵니다."
    explanation:
      en: "One follower was already out of service, so the cluster worked but had no member to spare. After a crash, most of the pause is spent waiting for the election timeout. With move-leader, the leader tells a follower to start the election at once, which takes milliseconds."
      ko: "팔로워 하나에 이미 장애가 있어서, 클러스터는 동작했지만 멤버를 더 잃을 여유가 없었습니다. 리더가 죽었을 때 쓰기가 멈추는 시간은 대부분 선거 타임아웃을 기다리는 시간입니다. move-leader를 쓰면 리더가 팔로워에게 곧바로 선거를 시작하게 하므로 몇 밀리초면 끝납니다."
    checks:
      - id: stopped
        title: {en: The old leader is down, ko: 예전 리더가 내려갔다}
        points: 0
        cel: "etcd.members.exists(m, m.name == etcd.leaderAtTaskStart && m.role == 'down')"
        says: [{en: "${etcd.leaderAtTaskStart} has not been stopped.", ko: "${etcd.leaderAtTaskStart} 멤버를 아직 내리지 않았습니다."}]
      - id: no-pause
        title: {en: The cluster never lost its quorum or had to wait for a leader, ko: 쿼럼을 잃거나 리더를 기다린 적이 없다}
        points: 6
        after: [stopped]
        throughout: task
        # During a handover, there is a candidate instead of a leader for a few milliseconds. A leader without a quorum keeps
        # its role for a second or two, so the members are counted as well, without the one that the partition names first.
        cel: >-
          etcd.members.exists(m, m.running && m.role in ['leader', 'candidate'])
          && size(etcd.members.filter(m, m.running && (faults.trouble.healedAt != null || !faults.trouble.target.startsWith(m.name)))) > 1
        says:
          - en: "There was no leader that a majority of the members could reach."
            ko: "과반수의 멤버와 연결된 리더가 없었습니다."
      - id: down
        points: 3
        after: [no-pause]
        etcd: {members: 2, leader: true}
