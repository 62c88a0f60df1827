//! Containers that log, loop or write without end.

use std::time::Duration;

use serde_json::json;

use crate::node::test_cluster;

#[test]
fn thorough_endless_scripts_take_bounded_memory_and_let_time_pass() {
    test_cluster::run(1, 1, |cluster| async move {
        for (name, script) in [
            ("lines", "yes"),
            ("loop", "while true; do :; done"),
            ("files", "i=0; while touch /tmp/$i; do i=$((i + 1)); done; sleep 1d"),
            ("bytes", "dd if=/dev/zero of=/tmp/a; sleep 1d"),
        ] {
            cluster.container(name, "busybox", json!({"command": ["sh", "-c", script]})).await;
        }
        tokio::time::sleep(Duration::from_secs(30)).await;
        assert_eq!(cluster.log("lines").lines().count(), 10_000);
        cluster.delete("lines", Some(1)).await;
        cluster.delete("loop", Some(1)).await;
        cluster.until_gone("loop").await;
        tokio::time::sleep(Duration::from_secs(300)).await;
        for name in ["files", "bytes"] {
            assert!(cluster.log(name).contains("No space left on device"), "{name}: {}", cluster.log(name));
        }
    });
}
