# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: lost-quorum, number: "2.5"}
title: {en: Partition and lost quorum, ko: 네트워크 분할과 쿼럼 상실}
minutes: 15
objectives:
  - en: You can say which side of a partition accepts writes, and what a member on the other side still answers.
    ko: 네트워크가 분할되었을 때 어느 쪽이 쓰기를 받아들이는지, 다른 쪽 멤버는 무엇에 응답하는지 말할 수 있습니다.
  - en: You can explain what a timeout tells about a write, and what it does not tell.
    ko: 쓰기가 타임아웃으로 끝났을 때 무엇을 알 수 있고 무엇을 알 수 없는지 설명할 수 있습니다.
cluster:
  etcd: {members: 3}
submission: {allow: [etcdctl, raft, fault, heal, stop, start, wait, fastForward]}
setup:
  # The leader is on the side that has no majority.
  - etcdctl: "move-leader ${etcd.members[2].id}"
  - etcdctl: put color white
tasks:
  - id: partition
    title: {en: Cut off the leader, ko: 리더를 고립시키기}
    hints:
      - afterFailed: majority
        en: 'Is etcd3 cut off? labkit fault shows it. If not, type this, with the quotes: labkit fault partition "etcd3 | etcd1, etcd2". Then write green to the other two.'
        ko: 'etcd3이 고립되어 있나요? labkit fault로 볼 수 있습니다. 아니라면 따옴표까지 그대로 입력하세요: labkit fault partition "etcd3 | etcd1, etcd2". 그런 다음 나머지 둘에 green을 씁니다.'
      - afterFailed: green
        en: "Write green to etcd1 and etcd2, with the second of the two put commands on the page. Is color blue? Then you began the next task while this one was still open. Write green again, and repeat the next task when this one is done."
        ko: "본문에 있는 두 put 명령 가운데 두 번째 것으로 etcd1과 etcd2에 green을 쓰세요. color가 blue인가요? 이 과제가 끝나기 전에 다음 과제를 시작한 것입니다. green을 다시 쓰고, 이 과제가 끝난 뒤에 다음 과제를 한 번 더 하세요."
      - afterFailed: together
        en: "Heal the partition: labkit fault heal"
        ko: "네트워크 분할을 복구하세요: labkit fault heal"
      - afterFailed: stale
        en: "What did etcd3 show for the read with --consistency=s, while it was cut off? If you missed it: labkit reset begins anew."
        ko: "etcd3이 고립되어 있는 동안 --consistency=s로 읽은 값은 무엇이었나요? 놓쳤다면 labkit reset으로 새로 시작하세요."
    checks:
      - id: majority
        title: {en: "Two members elected a leader, and accepted a write", ko: "두 멤버가 리더를 뽑고 쓰기를 받아들였다"}
        points: 2
        trace: {order: [{kind: BecomeLeader}, {to: etcdctl, kind: PutResponse, text: revision=}]}
      - id: green
        title: {en: color is green, ko: color가 green이다}
        points: 1
        after: [majority]
        etcd: {keys: [{key: color, value: green}]}
      - id: together
        title: {en: All three members have the same data again, ko: 세 멤버가 다시 같은 데이터를 가진다}
        points: 1
        after: [green]
        eventually: 10s
        cel: "etcd.members.all(member, member.running && member.revision == etcd.revision)"
      - id: stale
        title: {en: You read what the cut-off member had, ko: 고립된 멤버가 가진 값을 읽었다}
        points: 3
        after: [green]
        # Any value before the last write: a student may cut etcd3 off a second time.
        answer:
          id: stale
          oneOf:
            cel: "color.filter(write, write.revision < color[color.size() - 1].revision).map(write, write.value)"
            history: {color: color}
  - id: slow
    title: {en: The same error again, ko: 같은 오류를 한 번 더}
    hints:
      - afterFailed: stored
        en: "labkit raft hold, then put blue with --command-timeout=3s, then labkit raft release."
        ko: "labkit raft hold 다음에 --command-timeout=3s로 blue를 쓰고, labkit raft release를 실행하세요."
      - afterFailed: meaning
        en: "Twice you got the same error. Was the value there afterwards? Both times?"
        ko: "같은 오류를 두 번 보았습니다. 나중에 그 값이 있었나요? 두 번 다 그랬나요?"
    checks:
      - id: stored
        title: {en: color is blue, ko: color가 blue다}
        points: 4
        eventually: 10s
        etcd: {keys: [{key: color, value: blue}]}
      - id: meaning
        title: {en: You know what the error says about the value, ko: 오류가 값에 대해 무엇을 말해 주는지 안다}
        points: 4
        after: [stored]
        answer: {id: meaning, oneOf: "['unknown', '알 수 없음', '알 수 없다', '모름']"}
