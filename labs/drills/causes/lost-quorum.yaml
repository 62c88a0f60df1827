# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: etcd has lost its quorum to a member that never started
  ko: 시작되지 않은 멤버 때문에 쿼럼을 잃은 etcd
topic: etcd
level: 3
order: 30
uses: [etcd-store]
break:
  - etcdctl: member add etcd2 --peer-urls=https://etcd2:2380
repair:
  - start: etcd/etcd2
  - wait: 20s
hints:
  - en: etcd runs, but does it have a leader? Ask `etcdctl endpoint status`.
    ko: etcd는 실행 중입니다. 리더도 있나요? `etcdctl endpoint status`로 확인하세요.
  - en: How many members does etcd have, and how many votes does a leader need? Removing a member needs a quorum, too.
    ko: etcd의 멤버는 몇 개이고, 리더가 되려면 몇 표가 필요한가요? 멤버를 제거할 때도 쿼럼이 필요합니다.
  - en: "The real `etcdctl member list` needs a quorum, so on a real cluster, you would search etcd's log for `added member`. Here, run `labkit etcdctl member list`. The peer URL of the `unstarted` member contains its name, and the runbook says how to start it."
    ko: "실제 `etcdctl member list`에는 쿼럼이 필요하므로 실제 클러스터라면 etcd의 로그에서 `added member`를 찾습니다. 여기서는 `labkit etcdctl member list`를 실행하세요. `unstarted` 멤버의 이름은 피어 URL에, 시작하는 방법은 런북에 있습니다."
explanation:
  en: A second member was added but never started. Two members need both votes, so etcd lost its leader, and the API server could not read the backend's prices. Start the member, and next time add it with `--learner`, which leaves the quorum unchanged. Unlike labkit's, the real etcdctl 3.5 cannot list the members without a quorum. On a real cluster, read etcd's log with `crictl logs`, and find the peer URL in the last `added member` line.
  ko: 두 번째 멤버를 추가만 하고 시작하지 않았습니다. 멤버가 둘이면 두 표가 모두 필요하므로 etcd가 리더를 잃었고 API 서버는 backend의 가격 정보를 읽지 못했습니다. 멤버를 시작하면 되고, 다음부터는 쿼럼에 영향이 없는 `--learner`로 추가하세요. labkit과 달리 실제 etcdctl 3.5는 쿼럼이 없으면 멤버를 조회하지 못합니다. 실제 클러스터에서는 `crictl logs`로 etcd의 로그를 읽고 마지막 `added member` 줄에서 피어 URL을 확인하세요.
find:
  - etcdctl endpoint status
  - labkit etcdctl member list
