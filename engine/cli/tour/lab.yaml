# yaml-language-server: $schema=../../../schemas/lab.schema.json
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: tour}
title: {en: labkit in 60 seconds, ko: 60초 만에 보는 labkit}
minutes: 1
cluster:
  etcd: {members: 3}
  apiServer: {}
  controllerManager: {}
  scheduler: {}
  nodes: {count: 3}
setup:
  - {id: writer, load: {rate: 100/s, etcdctl: "put seq ${n}"}}
tasks:
  - id: survive
    title: {en: The leader dies mid-write, ko: 쓰기 도중에 리더가 죽다}
    lasts: 8s
    faults: [{id: crash, at: 2s, kill: etcd/leader}]
    checks:
      - id: no-write-lost
        title: {en: No acknowledged write is lost, ko: 확인된 쓰기는 하나도 사라지지 않는다}
        points: 6
        load: {id: writer, acknowledgedLost: 0}
      - id: new-leader
        title: {en: The new leader is named, ko: 새 리더의 이름을 안다}
        points: 4
        answer: {id: leader, equals: "etcd.leader.name"}
        hint:
          en: "`etcdctl endpoint status -w table` shows which member is the leader."
          ko: "`etcdctl endpoint status -w table`은 멤버마다 리더인지 알려 줍니다."
