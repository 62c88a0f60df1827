//! Members that start on data directories created by etcd's tools.

use std::collections::BTreeMap;
use std::path::Path;

use labkit_etcd::process::tls::TlsFiles;
use labkit_etcd::process::{Listeners, MemberConfig, Process, ProcessError, RestoredError};
use labkit_test_host::{has, isolated, reserve_port};
use tokio::net::TcpListener;

use super::*;

#[track_caller]
fn run(folder: &Path, command: &str) -> String {
    let output = isolated("sh").args(["-c", command]).current_dir(folder).env("ETCDCTL_API", "3").output();
    let output = output.unwrap();
    assert!(output.status.success(), "{command}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Starts a member whose flags contain only its name, directory and address.
async fn start(world: &World, data_dir: &Path, peer: &str) -> Result<Process, ProcessError> {
    let name = data_dir.file_name().unwrap().to_str().unwrap().to_owned();
    let listener = TcpListener::bind(peer.strip_prefix("http://").unwrap()).await.unwrap();
    let config = MemberConfig {
        name,
        data_dir: data_dir.to_owned(),
        advertise_client_urls: vec!["http://127.0.0.1:1".to_owned()],
        initial_advertise_peer_urls: vec![peer.to_owned()],
        initial_cluster: BTreeMap::new(),
        initial_cluster_token: String::new(),
        joins: false,
        etcd: EtcdConfig::default(),
        peer_tls: TlsFiles::default(),
    };
    let listeners =
        Listeners { peers: vec![(listener, false)], clients: Vec::new(), client_tls: TlsFiles::default() };
    Process::start(world, config, listeners).await
}

#[test]
fn members_start_on_directories_restored_by_etcdctl() {
    if !has("etcdctl") {
        return;
    }
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let folder = tempfile::tempdir().unwrap();
        let etcd = boot(&world, 1).await;
        let client = etcd.client("etcdctl");
        let lease = client.lease_grant(0, 600).await.unwrap().id;
        for n in 0..500 {
            put(&client, &format!("k{n:03}"), &"v".repeat(n)).await.unwrap();
        }
        client.put(PutRequest { lease, ..PutRequest::new("leased", "v") }).await.unwrap();
        client.compact(300).await.unwrap();
        let hash = client.hash_kv(0).await.unwrap().hash;
        std::fs::write(folder.path().join("s.db"), client.snapshot().await.unwrap().file).unwrap();

        let mut peers = BTreeMap::new();
        for name in ["r1", "r2", "r3"] {
            peers.insert(name, format!("http://127.0.0.1:{}", reserve_port()));
        }
        let cluster: Vec<String> = peers.iter().map(|(name, url)| format!("{name}={url}")).collect();
        let cluster = cluster.join(",");
        let mut processes = Vec::new();
        for (name, url) in &peers {
            let restore = format!(
                "etcdctl snapshot restore s.db --name {name} --data-dir {name} --initial-cluster {cluster} \
                 --initial-advertise-peer-urls {url}"
            );
            run(folder.path(), &restore);
            let process = start(&world, &folder.path().join(name), url).await.unwrap();
            assert_eq!(process.restored, Some(folder.path().join(name).join("member.etcd")));
            processes.push(process);
        }
        for process in &processes {
            process.wait_ready().await;
            let client = process.client("test").with_deadline(Duration::from_secs(10));
            assert_eq!(get(&client, "k007").await, Ok(Some("vvvvvvv".to_owned())));
            assert_eq!(client.hash_kv(502).await.unwrap().hash, hash);
            assert_eq!(client.lease_time_to_live(lease, true).await.unwrap().keys, ["leased"]);
            assert_eq!(client.member_list().await.unwrap().members.len(), 3);
        }
        let client = processes[0].client("test").with_deadline(Duration::from_secs(10));
        put(&client, "k007", "later").await.unwrap();
        // After the conversion, the directory is like any other.
        kill_and_await_unlock(&world, "r1", &folder.path().join("r1")).await;
        drop(processes.remove(0));
        let again = start(&world, &folder.path().join("r1"), &peers["r1"]).await.unwrap();
        assert_eq!(again.restored, None);
        let client = again.client("test").with_deadline(Duration::from_secs(10));
        assert_eq!(get(&client, "k007").await, Ok(Some("later".to_owned())));
    });
}

#[test]
fn a_directory_used_by_etcd_is_rejected_and_not_changed() {
    if !has("etcdctl") || !has("etcd") {
        return;
    }
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let folder = tempfile::tempdir().unwrap();
        let (client, peer) = (reserve_port(), reserve_port());
        let (client, peer) = (format!("http://127.0.0.1:{client}"), format!("http://127.0.0.1:{peer}"));
        let mut etcd = isolated("etcd");
        etcd.args(["--name", "used", "--data-dir", "used", "--listen-client-urls", &client]);
        etcd.args(["--advertise-client-urls", &client, "--listen-peer-urls", &peer]);
        etcd.args(["--initial-advertise-peer-urls", &peer, "--initial-cluster", &format!("used={peer}")]);
        let log = std::fs::File::create(folder.path().join("log")).unwrap();
        let mut etcd =
            etcd.current_dir(folder.path()).stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap();
        run(folder.path(), &format!("until etcdctl --endpoints {client} put k v; do sleep 0.1; done"));
        let used = folder.path().join("used");
        let elsewhere = format!("http://127.0.0.1:{}", reserve_port());
        let refused = start(&world, &used, &elsewhere).await.unwrap_err();
        assert!(refused.to_string().starts_with("lock "), "{refused}");
        etcd.kill().unwrap();
        etcd.wait().unwrap();
        let refused = start(&world, &used, &peer).await.unwrap_err();
        assert!(matches!(refused, ProcessError::Restored(RestoredError::WrittenByEtcd(_))), "{refused}");
        assert!(used.join("member/snap/db").exists() && !used.join("member.etcd").exists());
    });
}
