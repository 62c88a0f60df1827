//! A member in its own process, with a data directory and with sockets for its peers and clients. Counterpart of
//! `embed/etcd.go`. Ids are the same as in etcd: SHA-1 hashes of the peer URLs and the cluster token.
//!
//! - [`identity`]: ids of a member with an empty data directory.
//! - [`transport`]: calls between members over TCP; [`answer`] answers them.
//! - [`tls`], [`url`]: TLS files and URLs in the flags.

mod answer;
mod identity;
pub mod tls;
mod transport;
pub mod url;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_sim::World;
use labkit_sim::watch;
use tokio::net::TcpListener;
use tokio::sync::mpsc;

use crate::client::Client;
use crate::cluster::Etcd;
use crate::cluster::shared::{Cluster, Peer};
use crate::cluster::start::StartError;
use crate::config::{EtcdConfig, lease_ttl_min};
use crate::grpc;
use crate::member::exit::{Exit, ExitReason};
use crate::raft::log::Log;
pub use crate::restore::directory::RestoredError;
use crate::wal::directory::Directory;
use crate::wal::{Disk, Identity, TornRecord, Wal, WalError};
use crate::{restore, server};
use identity::MemberIdentity;
use transport::Transport;

/// Configuration of a member.
#[derive(Debug, Clone)]
pub struct MemberConfig {
    pub name: String,
    pub data_dir: PathBuf,
    pub advertise_client_urls: Vec<String>,
    pub initial_advertise_peer_urls: Vec<String>,
    /// Peer URLs of the initial members, or of the existing members, by name. Ignored if the data directory contains
    /// data.
    pub initial_cluster: BTreeMap<String, Vec<String>>,
    pub initial_cluster_token: String,
    /// Whether the member joins an existing cluster (`--initial-cluster-state=existing`).
    pub joins: bool,
    /// `etcd.members` is ignored; `initial_cluster` determines the members.
    pub etcd: EtcdConfig,
    pub peer_tls: tls::TlsFiles,
}

/// Open sockets for a member. The `bool` says whether a socket uses TLS.
#[derive(Debug)]
pub struct Listeners {
    pub peers: Vec<(TcpListener, bool)>,
    pub clients: Vec<(TcpListener, bool)>,
    pub client_tls: tls::TlsFiles,
}

/// Reason why a member did not start.
#[derive(Debug, thiserror::Error)]
pub enum ProcessError {
    /// The member has taken part in its cluster and lost its data directory. Without that data, it could break promises
    /// that it made to its peers.
    #[error("member {id:x} has already been bootstrapped")]
    AlreadyBootstrapped { id: u64 },
    /// The member should form a new cluster, but was added to an existing one.
    #[error(
        "the member at {url} belongs to cluster {cluster_id:x}, which this member was added to: it cannot form a new cluster"
    )]
    AddedToOtherCluster { url: String, cluster_id: u64 },
    #[error("couldn't find local name {0:?} in the initial cluster configuration")]
    NotInInitialCluster(String),
    #[error(
        "{name} has different advertised URLs in the cluster and advertised peer URLs list: {advertised} is not {initial}"
    )]
    PeerUrlMismatch { name: String, advertised: String, initial: String },
    #[error("no member of the cluster answered at {0}")]
    NoMemberResponded(String),
    #[error(
        "the cluster has no member with the peer URLs {0}: it must be added first, with `etcdctl member add`"
    )]
    NotAdded(String),
    #[error(transparent)]
    Wal(#[from] WalError),
    /// `etcdctl snapshot restore` created the data directory, but it cannot be used.
    #[error(transparent)]
    Restored(RestoredError),
    #[error("{0}")]
    Raft(String),
    #[error(transparent)]
    Tls(#[from] tls::TlsError),
}

impl From<StartError> for ProcessError {
    fn from(error: StartError) -> ProcessError {
        match error {
            StartError::Wal(error) => ProcessError::Wal(error),
            StartError::Raft(error) => ProcessError::Raft(error.to_string()),
        }
    }
}

impl From<RestoredError> for ProcessError {
    fn from(error: RestoredError) -> ProcessError {
        match error {
            RestoredError::Wal(error) => ProcessError::Wal(error),
            error => ProcessError::Restored(error),
        }
    }
}

/// Reason why a member stopped by itself.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StopReason {
    /// It was removed from the cluster.
    Removed,
    /// The member cannot continue because of this disk error.
    Failed(String),
}

/// A peer that belongs to another cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ForeignPeer {
    pub url: String,
    pub cluster_id: u64,
}

/// Interval at which a member without a leader checks whether its peers belong to its cluster.
const PEER_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// A running member.
#[derive(Debug)]
pub struct Process {
    cluster: Arc<Cluster>,
    id: u64,
    exits: mpsc::UnboundedReceiver<Exit>,
    is_ready: watch::Receiver<bool>,
    peer_tls: Option<Arc<rustls::ClientConfig>>,
    /// File, offset and size of an incomplete last record that was cut off the log.
    pub repaired: Option<(String, u64, u64)>,
    /// Path of the original files, if `etcdctl snapshot restore` had created the data directory.
    pub restored: Option<PathBuf>,
}

impl Process {
    /// Starts a member from its data directory, or a new one. The member serves its peers immediately. As in upstream,
    /// it serves clients after it has joined the cluster; until then, their connections wait.
    pub fn start(
        world: &World,
        config: MemberConfig,
        listeners: Listeners,
    ) -> BoxFuture<'_, Result<Process, ProcessError>> {
        Box::pin(async move {
            // Nobody reads the trace here, and its records would keep the data that they refer to in memory.
            world.trace().keep(0);
            let restored = restore::directory::convert(&config.data_dir, lease_ttl_min(&config.etcd)).await?;
            let disk = Disk::Directory(Directory::open(&config.data_dir)?);
            let mut urls = config.initial_cluster.values().flatten();
            let dials_tls = config.peer_tls.trusted_ca.is_some() || urls.any(|url| url.starts_with("https:"));
            let peer_tls = dials_tls.then(|| config.peer_tls.client()).transpose()?;
            let opened = Wal::open(disk.clone()).await?;
            let identified = match opened.as_ref().map(|(wal, _)| wal.identity) {
                Some(identity) => MemberIdentity {
                    id: identity.member_id,
                    cluster_id: identity.cluster_id,
                    founders: identity::founders(&config).map(|(founders, _)| founders).unwrap_or_default(),
                },
                None if config.joins => identity::join(&config, peer_tls.clone()).await?,
                None => identity::bootstrap(&config, peer_tls.clone()).await?,
            };
            let MemberIdentity { id, cluster_id, founders } = identified;
            let (exits, exited) = mpsc::unbounded_channel();
            let members = u8::try_from(config.initial_cluster.len()).unwrap_or(u8::MAX);
            let etcd = EtcdConfig { members, syncs_in_parallel: true, ..config.etcd.clone() };
            let transport = Box::new(Transport::new(cluster_id, peer_tls.clone()));
            let cluster = Cluster::for_process(world, etcd, cluster_id, (id, &config.name), transport, exits);
            let cluster = Arc::new(cluster);
            cluster.set_client_urls(id, config.advertise_client_urls.clone());
            let peer = cluster.peer(&config.name).expect("the cluster was made with it");
            let founders = Some(founders).filter(|founders| founders.contains_key(&id));
            let identity = Identity { member_id: id, cluster_id };
            let found = Log::resume(disk.clone(), opened, identity, founders).await?;
            let repaired = found.torn.clone().map(torn_fields);
            cluster.start_with_log(&peer, disk, found).await?;
            let (ready, is_ready) = watch::channel(false);
            let process = Process { cluster, id, exits: exited, is_ready, peer_tls, repaired, restored };
            process.serve(&peer, listeners, &config, ready).await?;
            Ok(process)
        })
    }

    async fn serve(
        &self,
        peer: &Peer,
        listeners: Listeners,
        config: &MemberConfig,
        ready: watch::Sender<bool>,
    ) -> Result<(), ProcessError> {
        let member = self.cluster.running(self.id).expect("it was just started");
        server::batching::start_batching(&self.cluster, &member);
        for (listener, is_tls) in listeners.peers {
            let tls = is_tls.then(|| config.peer_tls.server()).transpose()?;
            transport::serve(self.cluster.clone(), member.clone(), listener, tls);
        }
        let mut clients = Vec::new();
        for (listener, is_tls) in listeners.clients {
            clients.push((listener, is_tls.then(|| listeners.client_tls.server()).transpose()?));
        }
        let (etcd, name) = (Etcd { cluster: self.cluster.clone() }, peer.name.clone());
        let published = server::publish(self.cluster.clone(), member.clone());
        member.component.spawn(async move {
            published.await;
            for (listener, tls) in clients {
                grpc::serve(&etcd, &name, listener, tls).expect("the cluster was made with it");
            }
            ready.send_replace(true);
        });
        if member.voters().iter().eq([&self.id]) {
            let raft = member.raft().clone();
            // An error means that the member has ended, which [`Process::stopped`] reports.
            let _ = member.component.run(async move { raft.trigger().elect().await }).await;
        }
        Ok(())
    }

    pub fn member_id(&self) -> u64 {
        self.id
    }

    pub fn cluster_id(&self) -> u64 {
        self.cluster.id
    }

    /// Returns a client of this member for use in the same process.
    pub fn client(&self, from: &str) -> Client {
        Client::new(self.cluster.clone(), from, vec![self.id])
    }

    /// Waits until the member knows a leader.
    pub fn wait_leader(&self) -> impl Future<Output = u64> + Send + use<> {
        let member = self.cluster.running(self.id).expect("only its end ends it");
        async move { member.wait_leader().await }
    }

    /// Waits until the member has joined the cluster and serves clients. Returns the leader's id.
    pub fn wait_ready(&self) -> impl Future<Output = u64> + Send + use<> {
        let (leader, mut is_ready) = (self.wait_leader(), self.is_ready.clone());
        async move {
            // Without a sender, the member has ended and will never be ready.
            if is_ready.wait_for(|is_ready| *is_ready).await.is_err() {
                std::future::pending::<()>().await;
            }
            leader.await
        }
    }

    /// Waits until a peer turns out to belong to another cluster, which prevents an election. Checks only while there
    /// is no leader.
    pub fn wait_foreign_peer(&self) -> impl Future<Output = ForeignPeer> + Send + use<> {
        let member = self.cluster.running(self.id).expect("only its end ends it");
        let (own, tls) = (self.cluster.id, self.peer_tls.clone());
        async move {
            loop {
                tokio::time::sleep(PEER_CHECK_INTERVAL).await;
                if member.leader().id.is_some() {
                    continue;
                }
                for (_, urls) in member.peers().into_iter().filter(|(id, _)| *id != member.id) {
                    let asked = Transport::members(&urls, tls.clone()).await;
                    if let Some((cluster_id, _)) = asked.filter(|(cluster_id, _)| *cluster_id != own) {
                        return ForeignPeer { url: urls.join(","), cluster_id };
                    }
                }
            }
        }
    }

    /// Waits until the member stops by itself.
    pub async fn stopped(&mut self) -> StopReason {
        loop {
            match self.exits.recv().await {
                Some(Exit { id, reason: ExitReason::Removed }) if id == self.id => {
                    return StopReason::Removed;
                }
                // Another member was removed.
                Some(Exit { reason: ExitReason::Removed, .. }) => {}
                Some(Exit { reason: ExitReason::Failed(reason), .. }) => return StopReason::Failed(reason),
                None => return StopReason::Failed("the world has ended".to_owned()),
            }
        }
    }
}

fn torn_fields(TornRecord { file, offset, bytes }: TornRecord) -> (String, u64, u64) {
    (file, offset, bytes)
}

/// Returns the socket address for a URL. A host name is resolved to its first address.
pub async fn address(url: &url::Url) -> std::io::Result<SocketAddr> {
    let mut found = tokio::net::lookup_host((url.host.as_str(), url.port)).await?;
    found.next().ok_or_else(|| std::io::Error::other(format!("{} has no address", url.host)))
}
