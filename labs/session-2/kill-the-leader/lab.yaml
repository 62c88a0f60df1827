# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: kill-the-leader, number: "2.4"}
title: {en: Kill the leader mid-write, ko: 쓰기 도중 리더 죽이기}
minutes: 25
cluster:
  etcd: {members: 3}
variants:
  trouble: {choice: [frozen, cut-off]}
submission:
  # In earlier versions of this lab, the leader died automatically a few seconds after the start.
  earlier: [{wait: 4s}, {fault: {id: crash, kill: etcd/leader}}, {wait: 5s}]
setup:
  # The writer runs for an hour, so that the student can kill the leader at any time.
  - {id: writer, load: {rate: 20/s, total: 72000, timeout: 500ms, etcdctl: "put seq/${n} ${n}"}}
tasks:
  - id: survive
    checks:
      # The checks below are meaningless while the first leader is still running.
      - id: crashed
        points: 0
        sometime: task
        cel: "etcd.members.exists(m, m.role == 'down') && !etcd.members.exists(m, m.role in ['leader', 'candidate'])"
        says: [{en: "No leader has been killed so far.", ko: "아직 죽은 리더가 없습니다."}]
      - id: majority
        points: 0
        after: [crashed]
        throughout: task
        cel: "size(etcd.members.filter(m, m.running)) >= 2"
        says:
          - en: "Fewer than two members were running."
            ko: "실행 중인 멤버가 둘이 되지 않았습니다."
      - id: term-grew
        points: 1
        after: [majority]
        eventually: 10s
        etcd: {leader: true, termGrew: true}
      - id: no-write-lost
        points: 6
        after: [term-grew]
        load: {id: writer, acknowledgedLost: 0}
      - id: outage
        points: 2
        after: [term-grew]
        # The vote may be split once, which adds another one to two seconds.
        load: {id: writer, outageAtMost: 5s}
      - id: outage-measured
        points: 2
        after: [term-grew]
        live: true
        # The watch may show a write whose response was lost. Then the writer waits up to half a second longer than the watch shows.
        answer: {id: outage, form: {type: number, unit: seconds}, equals: "load.writer.outage", tolerance: 1, penalty: 1}
      - id: new-leader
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
    setup:
      - stop: load/writer
      - wait: {until: "etcd.leader.name != ''", atMost: 30s}
      - only: {trouble: frozen}
        fault: {id: trouble, pause: "etcd/${etcd.members.filter(m, !m.isLeader)[1].name}"}
      - only: {trouble: cut-off}
        fault:
          id: trouble
          partition: "${etcd.members.filter(m, !m.isLeader)[1].name} | ${etcd.members.filter(m, !m.isLeader)[0].name}, ${etcd.leader.name}"
    checks:
      - id: stopped
        points: 0
        cel: "etcd.members.exists(m, m.name == etcd.leaderAtTaskStart && m.role == 'down')"
        says: [{en: "${etcd.leaderAtTaskStart} has not been stopped.", ko: "${etcd.leaderAtTaskStart} 멤버를 아직 내리지 않았습니다."}]
      - id: no-pause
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
