//! Snapshots of labkit's store with etcd's own tools: etcdctl checks and restores them, and a real etcd serves them.

use std::process::Stdio;

use labkit_etcd::{DeleteRangeRequest, grpc};
use labkit_test_host::{has, isolated, reserve_port};
use tokio::net::TcpListener;

use super::*;

struct RunningEtcd(std::process::Child);

impl Drop for RunningEtcd {
    fn drop(&mut self) {
        // The process may have ended by itself.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

async fn sh(directory: &std::path::Path, command: String) -> (String, bool) {
    let mut process = isolated("sh");
    process.arg("-c").arg(&command).current_dir(directory).env("ETCDCTL_API", "3");
    let output = tokio::task::spawn_blocking(move || process.output()).await.unwrap().unwrap();
    let text = [output.stdout, output.stderr].concat();
    (String::from_utf8_lossy(&text).into_owned(), output.status.success())
}

#[test]
fn a_real_etcd_restores_a_labkit_snapshot() {
    if !has("etcdctl") || !has("etcd") {
        return;
    }
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let etcd = boot(&world, 1).await;
        let client = etcd.client("etcdctl");
        // This data needs branch pages, a value with several pages, deletions and a compaction.
        for n in 0..3000 {
            put(&client, &format!("/k/{n:04}"), &format!("value {n} {}", "x".repeat(n % 200))).await.unwrap();
        }
        put(&client, "large", &"y".repeat(100_000)).await.unwrap();
        let deleted = client.delete_range(DeleteRangeRequest::prefix("/k/00")).await.unwrap();
        assert_eq!(deleted.deleted, 100);
        client.compact(2000).await.unwrap();
        let revision = put(&client, "last", "one").await.unwrap();

        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let ours = format!("http://{}", listener.local_addr().unwrap());
        grpc::serve(&etcd, "etcd1", listener, None).unwrap();
        let folder = tempfile::tempdir().unwrap();
        let directory = folder.path();
        let saved = sh(directory, format!("etcdctl --endpoints {ours} snapshot save snap.db")).await;
        assert!(saved.1, "{}", saved.0);
        let status = sh(directory, "etcdctl snapshot status snap.db -w json".to_owned()).await;
        assert!(status.1 && status.0.contains(&format!("\"revision\":{revision}")), "{}", status.0);

        let (peer, port) = (reserve_port(), reserve_port());
        let (peer, real) = (format!("http://127.0.0.1:{peer}"), format!("http://127.0.0.1:{port}"));
        let restore = format!(
            "etcdctl snapshot restore snap.db --name n1 --data-dir d --initial-cluster n1={peer} \
             --initial-advertise-peer-urls {peer}"
        );
        let restored = sh(directory, restore).await;
        assert!(restored.1, "{}", restored.0);
        let mut process = isolated("etcd");
        process.args(["--name", "n1", "--data-dir", "d", "--listen-client-urls", &real]);
        process.args(["--advertise-client-urls", &real, "--listen-peer-urls", &peer]);
        process.current_dir(directory).stdout(Stdio::null()).stderr(Stdio::null());
        let _real = RunningEtcd(process.spawn().unwrap());
        while !sh(directory, format!("etcdctl --endpoints {real} endpoint health")).await.1 {}
        for read in [
            "get /k/ --prefix",
            "get large",
            "get last -w fields | grep -v ID | grep -v Raft",
            "get /k/1500 --rev=2100",
            "get /k/0050 --rev=2500",
        ] {
            let (expected, found) = (
                sh(directory, format!("etcdctl --endpoints {ours} {read}")).await,
                sh(directory, format!("etcdctl --endpoints {real} {read}")).await,
            );
            assert!(expected.1, "{read}: {}", expected.0);
            assert_eq!(expected, found, "{read}");
        }
    });
}

#[test]
fn etcdctl_rejects_a_truncated_or_changed_snapshot() {
    if !has("etcdctl") {
        return;
    }
    labkit_sim::run(Pace::Wall, 2, |world| async move {
        let etcd = boot(&world, 1).await;
        let client = etcd.client("etcdctl");
        for n in 0..200 {
            put(&client, &format!("/k/{n:04}"), &"x".repeat(n)).await.unwrap();
        }
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let ours = format!("http://{}", listener.local_addr().unwrap());
        grpc::serve(&etcd, "etcd1", listener, None).unwrap();
        let folder = tempfile::tempdir().unwrap();
        let saved = sh(folder.path(), format!("etcdctl --endpoints {ours} snapshot save whole.db")).await;
        assert!(saved.1, "{}", saved.0);
        let whole = std::fs::read(folder.path().join("whole.db")).unwrap();
        assert_eq!(whole.len() % 512, 32, "pages and a hash");
        let restore = async |name: &str, bytes: &[u8]| {
            std::fs::write(folder.path().join(format!("{name}.db")), bytes).unwrap();
            sh(folder.path(), format!("etcdctl snapshot restore {name}.db --data-dir {name}.etcd")).await
        };
        let restored = restore("again", &whole).await;
        assert!(restored.1, "{}", restored.0);
        let ends =
            [0, 1, 31, 32, 511, 512, 544, 4096, 4128, whole.len() - 33, whole.len() - 32, whole.len() - 1];
        let spread =
            (1..8).flat_map(|part| [whole.len() * part / 8, whole.len() * part / 8 / 512 * 512 + 32]);
        for end in ends.into_iter().chain(spread) {
            let (output, restored) = restore(&format!("cut-{end}"), &whole[..end]).await;
            assert!(!restored, "{end} of {} bytes: {output}", whole.len());
            let known = [
                "snapshot missing hash",
                "expected sha256",
                "unexpected EOF",
                "invalid argument",
                "no such file",
            ];
            assert!(end < 32 || known.iter().any(|known| output.contains(known)), "{end}: {output}");
        }
        for at in (0..whole.len()).step_by(whole.len() / 16).chain([whole.len() - 1]) {
            let mut changed = whole.clone();
            changed[at] ^= 0x10;
            let (output, restored) = restore(&format!("flip-{at}"), &changed).await;
            assert!(!restored && output.contains("expected sha256"), "{at}: {output}");
        }
    });
}

#[test]
fn the_log_of_a_live_lab_does_not_keep_compacted_values() {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let etcd = boot(&world, 3).await;
        let (client, behind) = (etcd.client_of_member("etcdctl", &etcd.leader().unwrap()), follower(&etcd));
        etcd.kill(&behind).await.unwrap();
        let value = |number: usize| format!("{number:<50000}");
        for number in 0..1000 {
            client.compact(put(&client, "key", &value(number)).await.unwrap()).await.unwrap();
        }
        let disk = world.disk(&etcd.leader().unwrap());
        let bytes: usize = disk.files("").iter().map(|file| disk.read(file).len()).sum();
        assert!(bytes < 20 << 20, "{bytes} bytes are left of 50 MB");
        etcd.start(&behind).await.unwrap();
        while get_stale(&etcd, &behind, "key").await != Some(value(999)) {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    });
}
