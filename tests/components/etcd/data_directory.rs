//! Data directories from earlier releases, and damaged or mixed ones. If a member cannot read its directory, it reports
//! the reason and changes nothing. It starts when the cause is fixed.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use labkit_etcd::process::tls::TlsFiles;
use labkit_etcd::process::{Listeners, MemberConfig, Process, ProcessError};
use tempfile::TempDir;
use tokio::net::TcpListener;

use super::*;

/// Files of a single member of release acafc58. The member was killed after it had put `k/0` to `k/59`, deleted `k/7`,
/// compacted at revision 30 and made snapshots.
const RELEASED: &str = "etcd/samples/released";

fn copy(from: &Path, to: &Path) {
    std::fs::create_dir_all(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap() {
        let (from, to) = {
            let entry = entry.unwrap();
            (entry.path(), to.join(entry.file_name()))
        };
        if from.is_dir() {
            copy(&from, &to);
        } else {
            std::fs::copy(from, to).unwrap();
        }
    }
}

/// Returns a directory with a copy of the released files.
fn released() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join(RELEASED), folder.path());
    folder
}

/// Returns every file and its content.
fn files(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut files = BTreeMap::new();
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            files.extend(self::files(&path));
        } else {
            files.insert(path.clone(), std::fs::read(path).unwrap());
        }
    }
    files
}

/// Returns the complete files in the member's folder `of`, oldest first. Their extension is the name of the folder.
fn complete(folder: &TempDir, of: &str) -> Vec<PathBuf> {
    // Only names are read, because a running member may rename or remove a file at any time.
    let entries = std::fs::read_dir(folder.path().join("member").join(of)).unwrap();
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == of));
    paths.sort();
    paths
}

fn newest(folder: &TempDir, of: &str) -> PathBuf {
    complete(folder, of).pop().unwrap()
}

async fn start(world: &World, data_dir: &Path) -> Result<Process, ProcessError> {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let config = MemberConfig {
        name: "m1".to_owned(),
        data_dir: data_dir.to_owned(),
        advertise_client_urls: Vec::new(),
        initial_advertise_peer_urls: vec![url.clone()],
        initial_cluster: BTreeMap::from([("m1".to_owned(), vec![url])]),
        initial_cluster_token: "test".to_owned(),
        joins: false,
        etcd: EtcdConfig { snapshot_count: 20, ..EtcdConfig::default() },
        peer_tls: TlsFiles::default(),
    };
    let peers = vec![(listener, false)];
    Process::start(world, config, Listeners { peers, clients: Vec::new(), client_tls: TlsFiles::default() })
        .await
}

/// Starts the member, checks reads and writes, and kills it.
async fn check_serves(world: &World, data_dir: &Path) {
    let process = start(world, data_dir).await.unwrap();
    let client = process.client("test").with_deadline(Duration::from_secs(10));
    let read = client.range(RangeRequest::prefix("k/")).await.unwrap();
    assert_eq!(read.kvs.len(), 59);
    let old = RangeRequest { revision: 40, ..RangeRequest::prefix("k/") };
    assert_eq!(client.range(old).await.unwrap().kvs.len(), 39);
    let older = RangeRequest { revision: 29, ..RangeRequest::prefix("k/") };
    assert_eq!(client.range(older).await, Err(EtcdError::Compacted));
    for number in 0..50 {
        put(&client, "new", &number.to_string()).await.unwrap();
    }
    kill_and_await_unlock(world, "m1", data_dir).await;
}

#[test]
fn a_directory_of_an_earlier_release_can_be_used() {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let folder = released();
        for _ in 0..3 {
            check_serves(&world, folder.path()).await;
        }
    });
}

/// Damages a directory and checks that the member rejects it with the text `says` and does not change it. Then repairs
/// the directory and checks that the member starts.
#[track_caller]
fn check_rejected(damage: impl FnOnce(&TempDir) + 'static, says: &'static str) {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let folder = released();
        let whole = files(folder.path());
        damage(&folder);
        let damaged = files(folder.path());
        for _ in 0..2 {
            let refused = start(&world, folder.path()).await.err().map(|error| error.to_string());
            assert!(refused.as_ref().is_some_and(|refused| refused.contains(says)), "{refused:?}");
            assert_eq!(files(folder.path()), damaged, "{says}");
        }
        for path in damaged.keys() {
            std::fs::remove_file(path).unwrap();
        }
        for (path, content) in whole {
            std::fs::write(path, content).unwrap();
        }
        check_serves(&world, folder.path()).await;
    });
}

#[test]
fn a_truncated_snapshot_is_rejected() {
    let cut = |folder: &TempDir| {
        let path = newest(folder, "snap");
        let content = std::fs::read(&path).unwrap();
        std::fs::write(path, &content[..content.len() / 2]).unwrap();
    };
    check_rejected(cut, "the checksum does not match");
}

#[test]
fn a_snapshot_of_another_version_is_rejected() {
    let change = |folder: &TempDir| {
        let path = newest(folder, "snap");
        let mut content = std::fs::read(&path).unwrap();
        content[7] = b'9';
        std::fs::write(path, content).unwrap();
    };
    check_rejected(change, "written by another version of labkit");
}

#[test]
fn a_log_without_its_snapshot_is_rejected() {
    let remove = |folder: &TempDir| std::fs::remove_file(newest(folder, "snap")).unwrap();
    check_rejected(remove, "has no snapshot that includes this entry");
}

#[test]
fn snapshots_without_a_log_are_rejected() {
    let remove = |folder: &TempDir| std::fs::remove_file(newest(folder, "wal")).unwrap();
    check_rejected(remove, "member/wal/ has no log");
}

/// The snapshot of another cluster is newer than the whole log.
#[test]
fn a_snapshot_of_another_cluster_is_rejected() {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (own, other) = (released(), tempfile::tempdir().unwrap());
        let process = start(&world, other.path()).await.unwrap();
        let client = process.client("test").with_deadline(Duration::from_secs(10));
        // Snapshots are written in the background, so the number of puts until the next one depends on the machine.
        let name = |folder| complete(folder, "snap").last().map(|path| path.file_name().unwrap().to_owned());
        while name(&other) <= name(&own) {
            put(&client, "k", "v").await.unwrap();
        }
        kill_and_await_unlock(&world, "m1", other.path()).await;
        let foreign = newest(&other, "snap");
        let copied = own.path().join("member/snap").join(foreign.file_name().unwrap());
        std::fs::copy(foreign, &copied).unwrap();
        let before = files(own.path());
        let refused = start(&world, own.path()).await.unwrap_err().to_string();
        assert!(refused.contains("it belongs to cluster "), "{refused}");
        assert_eq!(files(own.path()), before);
        std::fs::remove_file(copied).unwrap();
        check_serves(&world, own.path()).await;
    });
}
