//! etcdctl commands as steps: transactions, locks, elections, snapshots, and the replacement of lost disks.

use crate::{grade_solution, printed};

const CLUSTER: &str = "{etcd: {members: 3}}";

#[test]
fn a_transaction_is_read_from_the_lines_after_the_command() {
    let steps = "
  - etcdctl: put color blue
  - etcdctl: |
      txn
      value(\"color\") = \"blue\"

      put color \"dark red\"
      get color

      get color
  - etcdctl: |
      txn
      value(\"color\") = \"blue\"

      put color green

      get color
  - etcdctl: lease grant 100 --id=1f
  - etcdctl: put held 1 --lease=1f
  - etcdctl: lease grant 100 --id=1f";
    let tasks = "
  - id: one
    checks: [{id: red, title: {en: R, ko: 빨}, points: 1, etcd: {keys: [{key: color, value: dark red}, {key: held}]}}]";
    let report = grade_solution(CLUSTER, " []", tasks, steps);
    let expected = [
        "OK",
        "SUCCESS\n\nOK\n\ncolor\ndark red",
        "FAILURE\n\ncolor\ndark red",
        "lease 000000000000001f granted with TTL(100s)",
        "OK",
        "Error: failed to grant lease (etcdserver: lease already exists)",
    ];
    assert_eq!(printed(&report), expected);
    assert!(report.passed());
}

#[test]
fn stopping_a_lock_passes_it_to_the_next_waiter() {
    let steps = "
  - {id: first, etcdctl: lock door}
  - {id: second, etcdctl: lock door}
  - {id: leads, etcdctl: elect chair alice}
  - {id: follows, etcdctl: elect chair bob}
  - etcdctl: get chair/ --prefix --print-value-only
  - wait: 2m
  - etcdctl: get door/ --prefix --keys-only
  - stop: etcdctl/first
  - stop: etcdctl/leads
  - wait: 1s
  - etcdctl: get door/ --prefix --count-only --write-out=fields
  - etcdctl: get chair/ --prefix --print-value-only
  - stop: etcdctl/nobody
  - {id: second, etcdctl: lock door}";
    let tasks = "
  - id: one
    checks: [{id: one, title: {en: O, ko: 하}, points: 1, etcd: {keys: [{prefix: door/, count: 1}, {prefix: chair/, count: 1}]}}]";
    let report = grade_solution(CLUSTER, " []", tasks, steps);
    let printed = printed(&report);
    assert!(printed[0].starts_with("door/"), "{printed:#?}");
    assert_eq!(printed[1], "(waiting in the queue)");
    assert!(printed[2].starts_with("chair/") && printed[2].ends_with("\nalice"), "{printed:#?}");
    assert_eq!(printed[4], "alice\nbob");
    assert_eq!(printed[6].matches("door/").count(), 2, "their leases are kept alive: {printed:#?}");
    assert_eq!(printed[7..9], ["stopped etcdctl/first", "stopped etcdctl/leads"]);
    assert_eq!(printed[11], "bob");
    assert_eq!(printed[12..], ["there is no etcdctl/nobody", "etcdctl/second is already running"]);
    assert!(report.passed(), "{printed:#?}");
}

#[test]
fn a_snapshot_restores_members_that_lost_their_disks() {
    let steps = "
  - etcdctl: put kept 1
  - etcdctl: lease grant 1000 --id=1f
  - etcdctl: put leased 1 --lease=1f
  - etcdctl: del nothing
  - etcdctl: snapshot save backup.db
  - etcdctl: put late 1
  - etcdctl: snapshot restore backup.db
  - fault: {id: a, wipeDisk: etcd/etcd1}
  - fault: {id: b, wipeDisk: etcd/etcd2}
  - fault: {id: c, wipeDisk: etcd/etcd3}
  - etcdctl: snapshot restore other.db
  - etcdctl: snapshot restore backup.db
  - start: etcd/etcd1
  - start: etcd/etcd2
  - start: etcd/etcd3
  - wait: 5s
  - etcdctl: get \"\" --prefix --keys-only
  - etcdctl: lease timetolive 1f --keys
  - etcdctl: put after 1";
    let tasks = "
  - id: one
    checks: [{id: one, title: {en: O, ko: 하}, points: 1, etcd: {members: 3, leader: true, keys: [{key: kept}, {key: after}, {key: late, count: 0}]}}]";
    let report = grade_solution(CLUSTER, " []", tasks, steps);
    let printed = printed(&report);
    assert_eq!(printed[4], "Snapshot saved at backup.db", "{printed:#?}");
    assert!(printed[6].contains("is in use: stop all members first"), "{printed:#?}");
    assert_eq!(printed[10], "Error: open other.db: no such file or directory");
    assert_eq!(printed[11..15], ["", "started etcd/etcd1", "started etcd/etcd2", "started etcd/etcd3"]);
    assert_eq!(printed[16], "kept\n\nleased");
    assert!(printed[17].contains("attached keys([leased])"), "{printed:#?}");
    assert!(report.passed(), "{printed:#?}");
}

#[test]
fn a_member_that_lost_its_disk_must_be_removed_and_added() {
    let steps = "
  - etcdctl: put before 1
  - fault: {id: gone, wipeDisk: etcd/etcd3}
  - heal: gone
  - start: etcd/etcd3
  - etcdctl: \"member remove ${etcd.members.filter(m, m.name == 'etcd3')[0].id}\"
  - wait: 6s
  - etcdctl: member add etcd3 --peer-urls=https://etcd3:2380
  - start: etcd/etcd3";
    let tasks = "
  - id: one
    checks:
      - {id: three, title: {en: T, ko: 셋}, points: 1, eventually: 10s, etcd: {members: 3, leader: true}}
      - {id: caught-up, title: {en: C, ko: 따}, points: 1, eventually: 10s, cel: 'etcd.members.all(m, m.revision == etcd.revision)'}";
    let report = grade_solution(CLUSTER, " []", tasks, steps);
    let printed = printed(&report);
    assert!(printed[3].contains("has already been bootstrapped"), "{printed:#?}");
    assert_eq!(printed[7], "started etcd/etcd3");
    assert!(report.passed(), "{printed:#?}");
}
