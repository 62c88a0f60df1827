//! Runs the standard etcdctl against three members while their leader is killed.

use labkit_cluster::spec::EtcdSpec;
use labkit_cluster::{ClusterSpec, Fault};
use labkit_test_host::has;

use crate::support::live::with_cluster;

#[test]
fn etcdctl_keeps_working_while_the_leader_is_killed() {
    if !has("etcdctl") {
        return;
    }
    let spec =
        ClusterSpec { etcd: Some(EtcdSpec { members: 3, ..EtcdSpec::default() }), ..ClusterSpec::default() };
    with_cluster(spec, |live| async move {
        assert_eq!(live.shell("etcdctl put color blue").await.stdout, "OK\n");
        assert_eq!(live.shell("etcdctl get color").await.stdout, "color\nblue\n");
        assert_eq!(live.shell("etcdctl member list").await.stdout.lines().count(), 3);
        let health = live.shell("etcdctl endpoint health").await;
        let output = format!("{}{}", health.stdout, health.stderr);
        assert_eq!(output.matches("is healthy: successfully committed proposal").count(), 3, "{output}");

        let watch = live.shell_until("etcdctl watch color --rev=1 | tee shown", Some(6));
        let fail_over = async {
            live.shell("until grep -qs blue shown; do sleep 0.05; done").await;
            let before = live.cluster.etcd().leader().unwrap();
            let crash = live.cluster.inject(&Fault::Kill("etcd/leader".to_owned())).await.unwrap();
            assert_eq!(crash.target, format!("etcd/{before}"));
            // The client may report that there is no leader. Then the next attempt succeeds.
            live.shell("until etcdctl put color red; do :; done").await;
            assert_eq!(live.shell("etcdctl get color --print-value-only").await.stdout, "red\n");
            assert_ne!(live.cluster.etcd().leader().unwrap(), before);
            crash
        };
        let (watched, crash) = tokio::join!(watch, fail_over);
        assert_eq!(watched.stdout, "PUT\ncolor\nblue\nPUT\ncolor\nred\n");

        let status = live.shell("etcdctl endpoint status -w table").await.stdout;
        assert_eq!(status.split('|').filter(|cell| cell.trim() == "true").count(), 1, "{status}");
        crash.heal().await.unwrap();
        let output = live.until("three healthy members", || async {
            let health = live.shell("etcdctl endpoint health").await;
            let output = format!("{}{}", health.stdout, health.stderr);
            (health.code == 0).then_some(output)
        });
        assert_eq!(output.await.matches("is healthy").count(), 3);
    });
}
