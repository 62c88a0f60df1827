# yaml-language-server: $schema=../../../schemas/cause.schema.json
apiVersion: labkit.dev/v1
kind: Cause
title:
  en: etcd's space alarm is still active
  ko: 해제되지 않은 etcd 용량 알람
topic: etcd
level: 2
order: 30
uses: [etcd-store]
break:
  - delete: {kind: Pod, namespace: shop, labelSelector: app=frontend}
  - etcdRequest: {method: Alarm, body: {Activate: {member_id: 0, kind: NoSpace}}}
repair:
  - etcdctl: alarm disarm
  - wait: 20s
hints:
  - en: You can read objects. Can you also change one?
    ko: 오브젝트를 읽을 수는 있습니다. 바꿀 수도 있나요?
  - en: Run `etcdctl endpoint status` and `etcdctl alarm list`. Is the store still full?
    ko: "`etcdctl endpoint status`와 `etcdctl alarm list`를 실행하세요. 저장소가 아직도 가득 차 있나요?"
explanation:
  en: etcd had reached its quota and raised the `NOSPACE` alarm, which allows only reads and deletes of keys, so the frontend's pods could not be replaced. Someone freed the space, but compaction and defragmentation do not clear the alarm. Run `etcdctl alarm disarm`.
  ko: etcd가 용량 한도에 이르러 `NOSPACE` 알람이 켜졌고, 키의 읽기와 삭제만 가능해져 frontend Pod가 교체되지 못했습니다. 누군가 공간을 확보했지만 컴팩션과 조각 모음으로는 알람이 꺼지지 않습니다. `etcdctl alarm disarm`을 실행하면 됩니다.
find:
  - kubectl annotate namespace shop test=write
  - etcdctl alarm list
