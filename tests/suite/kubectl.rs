//! Runs the real kubectl where a table of commands is not enough: during faults, and on a terminal.

use std::time::Duration;

use labkit_cluster::{ClusterSpec, Fault};
use labkit_test_host::has;

use crate::support::live::{LiveCluster, with_cluster};

fn with_pod<Fut: Future<Output = ()>>(test: impl FnOnce(LiveCluster) -> Fut) {
    if has("kubectl") {
        with_cluster(ClusterSpec::whole(1, 1), |live| async move {
            check(&live, "kubectl run web --image=nginx", 0, &[]).await;
            check(&live, "kubectl wait --for=condition=Ready pod/web --timeout=60s", 0, &[]).await;
            test(live).await;
        });
    }
}

async fn check(live: &LiveCluster, line: &str, code: i32, parts: &[&str]) {
    let printed = live.shell(&format!("{line} 2>&1")).await;
    let has_parts = parts.iter().all(|part| printed.stdout.contains(part));
    assert!(printed.code == code && has_parts, "{line}: expected {code} and {parts:?} in {printed:?}");
}

#[test]
fn kubectl_sees_a_node_fail_and_recover() {
    with_pod(|live| async move {
        let fault = live.cluster.inject(&Fault::PowerOff("node/worker1".to_owned())).await.unwrap();
        live.world.clock().fast_forward(Duration::from_secs(60)).await;
        check(&live, "kubectl get node worker1", 0, &["NotReady"]).await;
        fault.heal().await.unwrap();
        check(&live, "kubectl wait --for=condition=Ready node/worker1 --timeout=60s", 0, &[]).await;
    });
}

#[test]
fn kubectl_reports_a_dead_kubelet() {
    with_pod(|live| async move {
        let _fault = live.cluster.inject(&Fault::Kill("kubelet/worker1".to_owned())).await.unwrap();
        let refused = "dial tcp 10.0.0.11:10250: connect: connection refused";
        check(&live, "kubectl exec web -- true", 1, &[refused]).await;
        check(&live, "kubectl port-forward web :80", 1, &["error dialing backend: ", refused]).await;
    });
}

#[test]
fn kubectl_runs_an_interactive_shell() {
    // util-linux and BSD have different versions of `script`.
    let type_into = |command: &str, keys: &str| match cfg!(target_os = "linux") {
        true => format!("printf '{keys}' | script -qec '{command}' /dev/null"),
        false => format!("printf '{keys}' | script -q /dev/null {command}"),
    };
    if !has("script") {
        return;
    }
    with_pod(|live| async move {
        let keys = "cd /tmp\necho $((6 * 7)) > answer\ncat answer\nexit 5\n";
        check(&live, &type_into("kubectl exec -it web -- sh", keys), 5, &["/ # ", "/tmp # ", "42\r\n"]).await;
        check(&live, "kubectl exec web -- cat /tmp/answer", 0, &["42\n"]).await;
        let run = "kubectl run tool -it --rm --restart=Never --image=busybox -- sh";
        let expected = ["in tool\r\n", "pod \"tool\" deleted"];
        check(&live, &type_into(run, "echo in $HOSTNAME\nexit\n"), 0, &expected).await;
    });
}
