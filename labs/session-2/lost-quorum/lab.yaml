# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: lost-quorum, number: "2.5"}
title: {en: Partition and lost quorum, ko: 네트워크 분할과 쿼럼 상실}
minutes: 15
objectives:
  - en: You can say which side of a partition accepts writes, and which requests a member on the other side still serves.
    ko: 네트워크가 분할되었을 때 어느 쪽이 쓰기를 받아들이는지, 다른 쪽 멤버는 무엇에 응답하는지 말할 수 있습니다.
  - en: You can explain what a timeout does and does not tell you about a write.
    ko: 쓰기가 타임아웃으로 끝났을 때 무엇을 알 수 있고 무엇을 알 수 없는지 설명할 수 있습니다.
cluster:
  etcd: {members: 3}
submission: {allow: [etcdctl, raft, fault, heal, stop, start, wait, fastForward]}
setup:
  # The leader is on the minority side.
  - etcdctl: "move-leader ${etcd.members[2].id}"
  - etcdctl: put color white
tasks:
  - id: partition
    title: {en: Cut off the leader, ko: 리더를 고립시키기}
    hints:
      - afterFailed: majority
        en: "Write green to etcd1 and etcd2 with the second put command in the instructions. If `labkit fault` shows no partition, first run `labkit fault partition \"etcd3 | etcd1, etcd2\"`, including the quotes, and then `labkit clock +5s`."
        ko: "본문의 두 번째 put 명령으로 etcd1과 etcd2에 green을 쓰세요. labkit fault에 네트워크 분할이 보이지 않으면 먼저 labkit fault partition \"etcd3 | etcd1, etcd2\"(따옴표 포함)와 labkit clock +5s를 실행하세요."
      - afterFailed: green
        en: "Write green to etcd1 and etcd2 with the second of the two put commands in the instructions. If `color` is blue, you started the next task before you finished this one. Write green again, and repeat the next task when this one is done."
        ko: "본문에 있는 두 put 명령 가운데 두 번째 것으로 etcd1과 etcd2에 green을 쓰세요. color가 blue인가요? 이 과제가 끝나기 전에 다음 과제를 시작한 것입니다. green을 다시 쓰고, 이 과제가 끝난 뒤에 다음 과제를 한 번 더 하세요."
      - afterFailed: together
        en: "After the partition is healed, etcd3 needs a moment to catch up. Wait a few seconds, and then run `labkit check` again. If `labkit fault` still shows the partition, heal it: labkit fault heal"
        ko: "네트워크 분할을 복구한 뒤 etcd3이 따라잡는 데 시간이 조금 걸립니다. 몇 초 뒤에 labkit check를 다시 실행하세요. labkit fault에 분할이 아직 보인다면: labkit fault heal"
      - afterFailed: stale
        en: "Answer with the color that etcd3 showed with --consistency=s after you wrote green to the other two. If it is still cut off, repeat that read. If not, scroll up to its earlier output."
        ko: "나머지 둘에 green을 쓴 뒤 etcd3에서 --consistency=s로 읽은 색을 답하세요. etcd3이 아직 고립되어 있다면 그 명령으로 다시 읽어 보세요. 이미 복구했다면 터미널을 위로 올려 그때의 출력을 찾으세요."
    checks:
      - id: majority
        title: {en: "Two members elected a leader and accepted a write", ko: "두 멤버가 리더를 뽑고 쓰기를 받아들였다"}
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
        title: {en: You read the value on the isolated member, ko: 고립된 멤버가 가진 값을 읽었다}
        points: 3
        after: [green]
        # Any value before the last write is accepted, because a student may isolate etcd3 a second time.
        answer:
          id: stale
          oneOf:
            cel: "color.filter(write, write.revision < color[color.size() - 1].revision).map(write, write.value)"
            history: {color: color}
  - id: slow
    title: {en: The same error again, ko: 같은 오류를 한 번 더}
    hints:
      - afterFailed: stored
        en: "Run `labkit raft hold`, then put blue with `--command-timeout=3s`, and then run `labkit raft release`."
        ko: "labkit raft hold 다음에 --command-timeout=3s로 blue를 쓰고, labkit raft release를 실행하세요."
      - afterFailed: meaning
        en: "You got the same error twice. Was the value stored in both cases?"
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
