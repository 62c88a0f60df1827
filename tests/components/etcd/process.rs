//! Members that run as separate processes do, but here within one test, with real directories and sockets. Tests of the
//! binary cover kills.

use std::collections::BTreeMap;
use std::path::Path;

use labkit_etcd::grpc::{Endpoints, Watcher};
use labkit_etcd::process::tls::TlsFiles;
use labkit_etcd::process::{Listeners, MemberConfig, Process, ProcessError, StopReason};
use labkit_etcd::{LeaseTimeToLiveResponse, MemberChange, WatchRequest};
use labkit_test_host::{has, isolated, reserve_port};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use super::*;

/// Peer URLs of the initial members, and their common settings.
struct Founders {
    folder: TempDir,
    scheme: &'static str,
    tls: TlsFiles,
    peers: BTreeMap<String, Vec<String>>,
}

async fn founders(names: &[&str], tls: bool) -> (Founders, BTreeMap<String, TcpListener>) {
    let folder = tempfile::tempdir().unwrap();
    let scheme = if tls { "https" } else { "http" };
    let (mut peers, mut listeners) = (BTreeMap::new(), BTreeMap::new());
    for name in names {
        let listener = TcpListener::bind(("127.0.0.1", reserve_port())).await.unwrap();
        peers.insert((*name).to_owned(), vec![format!("{scheme}://{}", listener.local_addr().unwrap())]);
        listeners.insert((*name).to_owned(), listener);
    }
    let tls = if tls { certificates(folder.path()) } else { TlsFiles::default() };
    (Founders { folder, scheme, tls, peers }, listeners)
}

fn certificates(folder: &Path) -> TlsFiles {
    let mut ca = rcgen::CertificateParams::new(Vec::new()).unwrap();
    ca.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let ca = rcgen::CertifiedIssuer::self_signed(ca, rcgen::KeyPair::generate().unwrap()).unwrap();
    let key = rcgen::KeyPair::generate().unwrap();
    let leaf = rcgen::CertificateParams::new(vec!["127.0.0.1".to_owned()]).unwrap();
    let leaf = leaf.signed_by(&key, &ca).unwrap();
    let write = |name: &str, pem: String| {
        let path = folder.join(name);
        std::fs::write(&path, pem).unwrap();
        Some(path)
    };
    TlsFiles {
        cert: write("peer.crt", leaf.pem()),
        key: write("peer.key", key.serialize_pem()),
        trusted_ca: write("ca.crt", ca.pem()),
        client_cert_auth: true,
    }
}

impl Founders {
    fn config(&self, name: &str) -> MemberConfig {
        MemberConfig {
            name: name.to_owned(),
            data_dir: self.folder.path().join(name),
            advertise_client_urls: vec![format!("http://{name}:2379")],
            initial_advertise_peer_urls: self.peers.get(name).cloned().unwrap_or_default(),
            initial_cluster: self.peers.clone(),
            initial_cluster_token: "test".to_owned(),
            joins: false,
            // With a shorter election timeout, a busy machine would cause elections that the tests do not expect.
            etcd: EtcdConfig { snapshot_count: 50, ..EtcdConfig::default() },
            peer_tls: self.tls.clone(),
        }
    }

    async fn start(&self, world: &World, name: &str, listener: TcpListener) -> Process {
        self.try_start(world, self.config(name), listener).await.unwrap()
    }

    async fn try_start(
        &self,
        world: &World,
        config: MemberConfig,
        listener: TcpListener,
    ) -> Result<Process, ProcessError> {
        let peers = vec![(listener, self.scheme == "https")];
        let listeners = Listeners { peers, clients: Vec::new(), client_tls: TlsFiles::default() };
        Process::start(world, config, listeners).await
    }

    async fn listen_again(&self, name: &str) -> TcpListener {
        let address = self.peers[name][0].split_once("://").unwrap().1;
        loop {
            if let Ok(listener) = TcpListener::bind(address).await {
                return listener;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }
}

async fn start_three(world: &World, tls: bool) -> (Founders, BTreeMap<String, Process>) {
    let (founders, listeners) = founders(&["m1", "m2", "m3"], tls).await;
    let mut processes = BTreeMap::new();
    for (name, listener) in listeners {
        let process = founders.start(world, &name, listener).await;
        processes.insert(name, process);
    }
    for process in processes.values() {
        process.wait_leader().await;
    }
    (founders, processes)
}

fn client_with_long_deadline(process: &Process) -> Client {
    process.client("test").with_deadline(Duration::from_secs(10))
}

async fn put_with_retries(client: &Client, key: &str, value: &str) {
    while put(client, key, value).await.is_err() {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

fn check_members_communicate(tls: bool) {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (founders, mut processes) = start_three(&world, tls).await;
        let clients: Vec<Client> = processes.values().map(client_with_long_deadline).collect();
        for (n, client) in clients.iter().enumerate() {
            put(client, "k", &n.to_string()).await.unwrap();
            for reader in &clients {
                assert_eq!(get(reader, "k").await, Ok(Some(n.to_string())));
            }
            // Only the leader answers lease requests, so two of the three members must forward them.
            let lease = client.lease_grant(0, 60).await.unwrap().id;
            assert_eq!(client.lease_keep_alive(lease).await.unwrap().ttl, 60);
            let LeaseTimeToLiveResponse { ttl, granted_ttl, .. } =
                client.lease_time_to_live(lease, true).await.unwrap();
            assert!(granted_ttl == 60 && ttl > 50);
        }
        let listed = clients[0].member_list().await.unwrap().members;
        let names: Vec<&str> = listed.iter().map(|member| member.name.as_str()).collect();
        assert_eq!(names.len(), 3);
        let url = format!("http://{}:2379", names[0]);
        assert_eq!(listed[0].client_urls, [url], "members publish where their clients reach them");

        // A member that was down gets a snapshot, which includes values of a megabyte.
        kill_and_await_unlock(&world, "m3", &founders.config("m3").data_dir).await;
        drop(processes.remove("m3"));
        for n in 0..120 {
            put_with_retries(&clients[0], &format!("late/{n}"), "v").await;
        }
        for n in 0..10 {
            put_with_retries(&clients[0], &format!("large/{n}"), &"x".repeat(1_000_000)).await;
        }
        let listener = founders.listen_again("m3").await;
        let back = founders.start(&world, "m3", listener).await;
        let client = client_with_long_deadline(&back);
        assert_eq!(get(&client, "late/119").await, Ok(Some("v".to_owned())));
        assert_eq!(get(&client, "large/9").await.unwrap().unwrap().len(), 1_000_000);
        let hashes = [client.hash_kv(0).await.unwrap(), clients[0].hash_kv(0).await.unwrap()];
        assert_eq!(hashes[0].hash, hashes[1].hash);

        let leader = back.wait_leader().await;
        let target = listed.iter().find(|member| member.id != leader).unwrap().id;
        for client in [&clients[0], &clients[1], &client] {
            if client.status().await.unwrap().header.member_id == leader {
                client.move_leader(target).await.unwrap();
            }
        }
        while back.wait_leader().await != target {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    });
}

#[test]
fn members_communicate_over_tcp() {
    check_members_communicate(false);
}

#[test]
fn members_communicate_over_tls() {
    check_members_communicate(true);
}

/// Returns the number of watches at a member, from its metrics.
async fn watches_at(address: &str) -> u64 {
    let mut socket = TcpStream::connect(address).await.unwrap();
    socket.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").await.unwrap();
    let mut metrics = String::new();
    socket.read_to_string(&mut metrics).await.unwrap();
    let line = metrics.lines().find_map(|line| line.strip_prefix("etcd_debugging_mvcc_watcher_total "));
    line.unwrap().parse().unwrap()
}

/// Waits until a member has `count` watches.
async fn wait_for_watches(address: &str, count: u64) {
    let counted = async {
        while watches_at(address).await != count {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(20), counted).await.expect("in time");
}

/// Receives the next `count` events. Their revisions must be `step` apart.
async fn events(watcher: &mut Watcher, count: usize, step: i64) {
    let mut revisions = Vec::new();
    while revisions.len() < count {
        let next = tokio::time::timeout(Duration::from_secs(20), watcher.next()).await.expect("in time");
        let response = next.unwrap().unwrap();
        assert!(!response.canceled && (!response.created || revisions.is_empty()), "{response:?}");
        revisions.extend(response.events.into_iter().map(|event| event.kv.mod_revision));
    }
    assert!(revisions.windows(2).all(|pair| pair[1] == pair[0] + step), "once and in order: {revisions:?}");
}

#[test]
fn a_slow_watch_is_paused_and_misses_no_event() {
    const WRITES: usize = 1500;
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (founders, mut listeners) = founders(&["m1"], false).await;
        let clients = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = clients.local_addr().unwrap().to_string();
        let listeners = Listeners {
            peers: vec![(listeners.remove("m1").unwrap(), false)],
            clients: vec![(clients, false)],
            client_tls: TlsFiles::default(),
        };
        let etcd = EtcdConfig::default();
        let config = MemberConfig { etcd, ..founders.config("m1") };
        let process = Process::start(&world, config, listeners).await.unwrap();
        process.wait_leader().await;
        let endpoints = Endpoints { urls: vec![format!("http://{address}")], tls: None };
        let component = world.component("watching");
        let watch = async |request| {
            let client = labkit_etcd::grpc::Client::new(&component, &endpoints).unwrap();
            client.watch(request).await.unwrap()
        };
        let mut idle = watch(WatchRequest::prefix("s/")).await;
        let mut prompt = watch(WatchRequest { prev_kv: true, ..WatchRequest::key("s/3") }).await;
        let client = client_with_long_deadline(&process);
        let value = "x".repeat(4000);
        let write = async |count| {
            for number in 0..count {
                put(&client, &format!("s/{}", number % 10), &value).await.unwrap();
            }
        };
        futures::join!(write(WRITES), events(&mut prompt, WRITES / 10, 10));
        assert_eq!(watches_at(&address).await, 1, "one has all that its client takes, and waits");
        events(&mut idle, WRITES, 1).await;
        wait_for_watches(&address, 2).await;
        futures::join!(write(10), events(&mut idle, 10, 1), events(&mut prompt, 1, 0));
        drop((idle, prompt));
        wait_for_watches(&address, 0).await;
    });
}

#[test]
fn etcdctl_connects_to_a_process_over_tls() {
    if !has("etcdctl") {
        return;
    }
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (founders, mut listeners) = founders(&["m1"], false).await;
        let tls = certificates(founders.folder.path());
        let client = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoint = format!("https://{}", client.local_addr().unwrap());
        let peers = vec![(listeners.remove("m1").unwrap(), false)];
        let listeners = Listeners { peers, clients: vec![(client, true)], client_tls: tls.clone() };
        let _m1 = Process::start(&world, founders.config("m1"), listeners).await.unwrap();
        let etcdctl = |with_certificate: bool| {
            let mut command = isolated("etcdctl");
            command.env("ETCDCTL_API", "3").args([
                "--endpoints",
                &endpoint,
                "--command-timeout=5s",
                "put",
                "k",
                "v",
            ]);
            command.arg("--cacert").arg(tls.trusted_ca.as_ref().unwrap());
            if with_certificate {
                command.arg("--cert").arg(tls.cert.as_ref().unwrap());
                command.arg("--key").arg(tls.key.as_ref().unwrap());
            }
            async move {
                let output = tokio::task::spawn_blocking(move || command.output()).await.unwrap().unwrap();
                (output.status.success(), String::from_utf8_lossy(&output.stdout).into_owned())
            }
        };
        assert_eq!(etcdctl(true).await, (true, "OK\n".to_owned()));
        assert!(!etcdctl(false).await.0, "clients need a certificate");
    });
}

#[test]
fn a_member_joins_and_another_one_is_removed() {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (founders, mut processes) = start_three(&world, false).await;
        let client = client_with_long_deadline(&processes["m1"]);
        put(&client, "k", "v").await.unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let urls = vec![format!("http://{}", listener.local_addr().unwrap())];
        let config = |founders: &Founders| MemberConfig {
            initial_advertise_peer_urls: urls.clone(),
            joins: true,
            ..founders.config("m4")
        };
        let unasked = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let refused = founders.try_start(&world, config(&founders), unasked).await.unwrap_err();
        assert!(matches!(refused, ProcessError::NotAdded(_)), "{refused}");
        // etcd requires that all members were connected for five seconds before the membership grows.
        let add = || MemberChange::Add { peer_urls: urls.clone(), learner: true };
        let added = loop {
            match client.change_members(add()).await {
                Err(EtcdError::Unhealthy) => tokio::time::sleep(Duration::from_millis(100)).await,
                added => break added.unwrap(),
            }
        };
        let m4 = founders.try_start(&world, config(&founders), listener).await.unwrap();
        assert_eq!(m4.member_id(), added.id);
        while client.change_members(MemberChange::Promote { id: added.id }).await.is_err() {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        assert_eq!(get(&client_with_long_deadline(&m4), "k").await, Ok(Some("v".to_owned())));

        let gone = processes.remove("m2").unwrap();
        client.change_members(MemberChange::Remove { id: gone.member_id() }).await.unwrap();
        let mut gone = gone;
        assert_eq!(gone.stopped().await, StopReason::Removed);
        put_with_retries(&client_with_long_deadline(&m4), "k", "w").await;
        assert_eq!(client.member_list().await.unwrap().members.len(), 3);
    });
}

#[test]
fn a_second_process_joins_a_single_member() {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (founders, mut listeners) = founders(&["m1", "m2"], false).await;
        let alone = BTreeMap::from([("m1".to_owned(), founders.peers["m1"].clone())]);
        let config = MemberConfig { initial_cluster: alone, ..founders.config("m1") };
        let m1 = founders.try_start(&world, config, listeners.remove("m1").unwrap()).await.unwrap();
        let client = client_with_long_deadline(&m1);
        put(&client, "k", "alone").await.unwrap();
        let add = MemberChange::Add { peer_urls: founders.peers["m2"].clone(), learner: false };
        let added = client.change_members(add).await.unwrap();
        // The second member must not start as part of a new cluster.
        let listener = || TcpListener::bind("127.0.0.1:0");
        let refused = founders.try_start(&world, founders.config("m2"), listener().await.unwrap()).await;
        assert!(matches!(refused, Err(ProcessError::AddedToOtherCluster { .. })), "{refused:?}");
        let config = MemberConfig { joins: true, ..founders.config("m2") };
        let m2 = founders.try_start(&world, config, listeners.remove("m2").unwrap()).await.unwrap();
        assert_eq!(m2.member_id(), added.id);
        put_with_retries(&client_with_long_deadline(&m2), "k", "both").await;
        assert_eq!(get(&client, "k").await, Ok(Some("both".to_owned())));
    });
}

#[test]
fn a_member_that_lost_its_data_directory_does_not_start() {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (founders, mut processes) = start_three(&world, false).await;
        let m3 = processes.remove("m3").unwrap();
        m3.wait_ready().await;
        // A write ensures that each of the other members has applied the entry which records m3's start.
        for other in processes.values() {
            put(&client_with_long_deadline(other), "k", "v").await.unwrap();
        }
        kill_and_await_unlock(&world, "m3", &founders.config("m3").data_dir).await;
        std::fs::remove_dir_all(founders.config("m3").data_dir).unwrap();
        let listener = founders.listen_again("m3").await;
        let refused = founders.try_start(&world, founders.config("m3"), listener).await.unwrap_err();
        assert_eq!(refused.to_string(), format!("member {:x} has already been bootstrapped", m3.member_id()));
    });
}

#[test]
fn a_member_detects_peers_of_another_cluster() {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (founders, mut listeners) = founders(&["m1", "m2", "m3"], false).await;
        let odd = MemberConfig { initial_cluster_token: "another".to_owned(), ..founders.config("m3") };
        let m3 = founders.try_start(&world, odd, listeners.remove("m3").unwrap()).await.unwrap();
        let m1 = founders.start(&world, "m1", listeners.remove("m1").unwrap()).await;
        let foreign = m3.wait_foreign_peer().await;
        assert_eq!((foreign.url, foreign.cluster_id), (founders.peers["m1"][0].clone(), m1.cluster_id()));
        // The other two members form a quorum without it.
        let _m2 = founders.start(&world, "m2", listeners.remove("m2").unwrap()).await;
        put_with_retries(&client_with_long_deadline(&m1), "k", "v").await;
    });
}

#[test]
fn clients_are_served_after_the_first_election() {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (founders, mut sockets) = founders(&["m1", "m2"], false).await;
        let clients = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = clients.local_addr().unwrap();
        let listeners = Listeners {
            peers: vec![(sockets.remove("m1").unwrap(), false)],
            clients: vec![(clients, false)],
            client_tls: TlsFiles::default(),
        };
        let m1 = Process::start(&world, founders.config("m1"), listeners).await.unwrap();
        let mut socket = TcpStream::connect(address).await.unwrap();
        socket.write_all(b"GET /health HTTP/1.0\r\n\r\n").await.unwrap();
        let mut health = String::new();
        let answered = tokio::time::timeout(Duration::from_millis(300), socket.read_to_string(&mut health));
        assert!(answered.await.is_err(), "{health}");
        let _m2 = founders.start(&world, "m2", sockets.remove("m2").unwrap()).await;
        socket.read_to_string(&mut health).await.unwrap();
        assert!(health.contains("{\"health\":\"true\""), "{health}");
        m1.wait_ready().await;
    });
}

#[test]
fn wrong_flags_and_a_locked_directory_are_rejected() {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (founders, mut listeners) = founders(&["m1"], false).await;
        let listen = || TcpListener::bind("127.0.0.1:0");
        let other = MemberConfig { name: "m9".to_owned(), ..founders.config("m1") };
        let refused = founders.try_start(&world, other, listen().await.unwrap()).await.unwrap_err();
        assert_eq!(
            refused.to_string(),
            "couldn't find local name \"m9\" in the initial cluster configuration"
        );
        let without_a_ca = MemberConfig {
            initial_cluster: BTreeMap::from([("m1".to_owned(), vec!["https://a:1".to_owned()])]),
            ..founders.config("m1")
        };
        let refused = founders.try_start(&world, without_a_ca, listen().await.unwrap()).await.unwrap_err();
        assert_eq!(refused.to_string(), "https needs a trusted CA to verify peers");
        let elsewhere = MemberConfig {
            initial_advertise_peer_urls: vec!["http://a:1".to_owned()],
            ..founders.config("m1")
        };
        let refused = founders.try_start(&world, elsewhere, listen().await.unwrap()).await.unwrap_err();
        assert!(matches!(refused, ProcessError::PeerUrlMismatch { .. }), "{refused}");
        let m1 = founders.start(&world, "m1", listeners.remove("m1").unwrap()).await;
        m1.wait_leader().await;
        let refused =
            founders.try_start(&world, founders.config("m1"), listen().await.unwrap()).await.unwrap_err();
        assert!(refused.to_string().starts_with("lock "), "{refused}");
    });
}

#[test]
fn garbage_on_the_peer_port_closes_the_connection() {
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let (founders, mut listeners) = founders(&["m1"], false).await;
        let listener = listeners.remove("m1").unwrap();
        let address = listener.local_addr().unwrap();
        let m1 = founders.start(&world, "m1", listener).await;
        m1.wait_leader().await;
        let cluster = m1.cluster_id().to_le_bytes();
        let greeting = [&b"LABPEER1"[..], &cluster].concat();
        let huge = [&greeting[..], &u32::MAX.to_le_bytes(), &[0; 8]].concat();
        let nonsense = [&greeting[..], &4_u32.to_le_bytes(), &[0; 8], b"\xff\xff\xff\xff"].concat();
        let foreign = [&b"LABPEER1"[..], &7_u64.to_le_bytes(), &[0; 40]].concat();
        for garbage in [b"GET / HTTP/1.1\r\n\r\nmore".to_vec(), huge, nonsense, foreign] {
            let mut socket = tokio::net::TcpStream::connect(address).await.unwrap();
            socket.write_all(&garbage).await.unwrap();
            let mut answer = Vec::new();
            let closed = tokio::time::timeout(Duration::from_secs(5), socket.read_to_end(&mut answer)).await;
            // The server may also close the connection with a reset.
            assert!(closed.is_ok() && answer.is_empty(), "{garbage:?}");
        }
        put(&client_with_long_deadline(&m1), "k", "v").await.unwrap();
    });
}

/// Returns the ids of the cluster and its members from a real etcd with the same flags.
async fn ids_of_real(
    peers: &BTreeMap<String, Vec<String>>,
    token: &str,
    folder: &Path,
) -> (u64, Vec<(String, u64)>) {
    let client = format!("http://127.0.0.1:{}", reserve_port());
    let (name, urls) = peers.first_key_value().unwrap();
    let listed = |urls: &Vec<String>| urls.join(",");
    let all = peers.iter().flat_map(|(name, urls)| urls.iter().map(move |url| format!("{name}={url}")));
    let mut etcd = isolated("etcd");
    etcd.args(["--name", name, "--initial-cluster", &all.collect::<Vec<_>>().join(",")]);
    etcd.args(["--initial-cluster-token", token, "--data-dir"]).arg(folder.join("real"));
    etcd.args(["--listen-peer-urls", &urls[0], "--initial-advertise-peer-urls", &listed(urls)]);
    etcd.args(["--listen-client-urls", &client, "--advertise-client-urls", &client, "--logger", "zap"]);
    let log = std::fs::File::create(folder.join("real.log")).unwrap();
    let mut etcd = etcd.stdout(log.try_clone().unwrap()).stderr(log).spawn().unwrap();
    // Without its peers, the member serves no clients, but its log contains the ids.
    let ids_in_log = loop {
        let log = std::fs::read_to_string(folder.join("real.log")).unwrap();
        let found = log.lines().find(|line| line.contains("starting local member"));
        let added: Vec<&str> = log.lines().filter(|line| line.contains("\"added member\"")).collect();
        if let Some(found) = found.filter(|_| added.len() == peers.len()) {
            break (found.to_owned(), added.into_iter().map(str::to_owned).collect::<Vec<_>>());
        }
        assert!(etcd.try_wait().unwrap().is_none(), "{log}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    };
    etcd.kill().unwrap();
    etcd.wait().unwrap();
    let field = |line: &str, name: &str| {
        let rest = line.split(&format!("\"{name}\":\"")).nth(1).unwrap_or_else(|| panic!("{name}: {line}"));
        rest.split('"').next().unwrap().to_owned()
    };
    let number = |text: String| u64::from_str_radix(&text, 16).unwrap();
    let members = ids_in_log.1.iter().map(|line| {
        let urls = line.split("\"added-peer-peer-urls\":[\"").nth(1).unwrap().split("\"]").next().unwrap();
        (urls.replace("\",\"", ","), number(field(line, "added-peer-id")))
    });
    (number(field(&ids_in_log.0, "cluster-id")), members.collect())
}

#[test]
fn member_and_cluster_ids_equal_those_of_a_real_etcd() {
    if !has("etcd") {
        return;
    }
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        for (names, token) in [(&["m1"][..], "etcd-cluster"), (&["b", "a", "c"], "another token")] {
            let (founders, mut listeners) = founders(names, false).await;
            let real = {
                // Only one process at a time can listen on the ports.
                listeners.clear();
                let mut peers = founders.peers.clone();
                // The second URL tests that the URLs are sorted.
                let (_, first) =
                    peers.first_key_value().map(|(name, urls)| (name.clone(), urls[0].clone())).unwrap();
                let port = first.rsplit_once(':').unwrap().1;
                peers.first_entry().unwrap().get_mut().push(format!("http://localhost:{port}"));
                (ids_of_real(&peers, token, founders.folder.path()).await, peers)
            };
            let ((cluster_id, members), peers) = real;
            for (name, urls) in &peers {
                let config = MemberConfig {
                    initial_cluster: peers.clone(),
                    initial_advertise_peer_urls: urls.clone(),
                    initial_cluster_token: token.to_owned(),
                    ..founders.config(name)
                };
                let listener = founders.listen_again(name).await;
                let process = founders.try_start(&world, config, listener).await.unwrap();
                assert_eq!(process.cluster_id(), cluster_id, "{members:x?}");
                let mut sorted = urls.clone();
                sorted.sort();
                let real = members.iter().find(|(real, _)| *real == sorted.join(","));
                assert_eq!(real.unwrap().1, process.member_id(), "{name}");
            }
        }
    });
}
