//! State that all members of a cluster share.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use labkit_sim::World;
use parking_lot::{Mutex, MutexGuard};
use rand::RngCore;
use tokio::sync::mpsc;

use super::inspect::Writes;
use super::sleep::SleepPolicy;
use crate::config::EtcdConfig;
use crate::entry::Node;
use crate::error::UnknownMember;
use crate::member::Member;
use crate::member::exit::Exit;
use crate::peer::{Call, PeerHandshake, PeerTransport, Reply};

/// The members' names, and handles to the running ones.
#[derive(Debug)]
pub(crate) struct Cluster {
    pub world: World,
    pub config: EtcdConfig,
    pub id: u64,
    peers: Mutex<Vec<Peer>>,
    running: Mutex<BTreeMap<u64, Arc<Member>>>,
    client_urls: Mutex<BTreeMap<u64, Vec<String>>>,
    /// Errors of the members that failed to start, by member id.
    failures: Mutex<BTreeMap<u64, String>>,
    pub(super) exits: mpsc::UnboundedSender<Exit>,
    pub(super) writes: Arc<Writes>,
    /// Transport to the other members. Set when each member runs in its own process.
    pub peer_transport: Option<Box<dyn PeerTransport>>,
    pub(super) peer_handshake: OnceLock<Box<dyn PeerHandshake>>,
    /// Without it, this store does not sleep.
    pub sleep_policy: OnceLock<Arc<dyn SleepPolicy>>,
    /// The time of the leader's last heartbeat before the latest sleep.
    pub slept_at: Mutex<Duration>,
}

/// A member's id and host name. Its links and its disk have the same name.
#[derive(Debug, Clone)]
pub(crate) struct Peer {
    pub id: u64,
    pub name: Arc<str>,
    /// Whether the member belongs to the initial cluster.
    pub(super) founder: bool,
    pub(super) removed: bool,
}

/// Fixed part of a request's timeout. Two election timeouts are added to it (`Config.ReqTimeout`).
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

impl Cluster {
    pub(super) fn new(world: &World, config: EtcdConfig, exits: mpsc::UnboundedSender<Exit>) -> Cluster {
        let mut ids = world.seed().stream("etcd/ids");
        let id = ids.next_u64();
        let name = |n| config.own_name.clone().unwrap_or_else(|| format!("etcd{n}"));
        let founder = |n| Peer { id: ids.next_u64(), name: name(n).into(), founder: true, removed: false };
        let peers = Mutex::new((1..=config.members).map(founder).collect());
        let (running, client_urls) = (Mutex::default(), Mutex::default());
        Cluster {
            world: world.clone(),
            config,
            id,
            peers,
            running,
            client_urls,
            failures: Mutex::default(),
            exits,
            writes: Arc::default(),
            peer_transport: None,
            peer_handshake: OnceLock::new(),
            sleep_policy: OnceLock::new(),
            slept_at: Mutex::default(),
        }
    }

    /// A cluster with one process per member. `own` is the id and the name of the member in this process.
    #[cfg(feature = "grpc")]
    pub fn for_process(
        world: &World,
        config: EtcdConfig,
        id: u64,
        own: (u64, &str),
        peer_transport: Box<dyn PeerTransport>,
        exits: mpsc::UnboundedSender<Exit>,
    ) -> Cluster {
        let own = Peer { id: own.0, name: own.1.into(), founder: false, removed: false };
        let cluster = Cluster::new(world, config, exits);
        Cluster { id, peers: Mutex::new(vec![own]), peer_transport: Some(peer_transport), ..cluster }
    }

    /// Timeout of a request: 7 s at the default election timeout.
    pub fn request_timeout(&self) -> Duration {
        REQUEST_TIMEOUT + 2 * self.config.election_timeout
    }

    /// Whether two members accept each other's certificates, if they have any.
    pub fn can_connect(&self, from: &str, to: &str) -> bool {
        self.peer_handshake.get().is_none_or(|handshake| handshake.succeeds(from, to))
    }

    fn all_peers(&self) -> MutexGuard<'_, Vec<Peer>> {
        self.peers.lock()
    }

    /// Returns the current members in the order in which they joined.
    pub fn peers(&self) -> Vec<Peer> {
        self.all_peers().iter().filter(|peer| !peer.removed).cloned().collect()
    }

    pub fn name_of(&self, id: u64) -> Arc<str> {
        let peers = self.all_peers();
        peers.iter().find(|peer| peer.id == id).map(|peer| peer.name.clone()).expect("ids are the members'")
    }

    /// Finds a member by name. A removed member is found too, if no current member has its name.
    pub fn peer(&self, name: &str) -> Result<Peer, UnknownMember> {
        let peers = self.all_peers();
        let named = || peers.iter().filter(|peer| *peer.name == *name);
        let found = named().find(|peer| !peer.removed).or_else(|| named().next());
        found.cloned().ok_or_else(|| UnknownMember(name.to_owned()))
    }

    /// Returns the number that makes the id of an added member unique. etcd uses the date. A lab counts its members
    /// instead, because a submission names the id and is replayed at another date.
    pub fn id_salt(&self) -> i64 {
        if self.is_distributed() {
            self.world.clock().now().as_second()
        } else {
            self.all_peers().len() as i64
        }
    }

    /// Registers the host of an added member. Its name is the host in its first peer URL, or its id if that name is
    /// taken.
    pub fn register_peer(&self, id: u64, peer_urls: &[String]) {
        let host = peer_urls.first().map_or("", |url| host_of(url));
        let mut peers = self.all_peers();
        let taken = host.is_empty() || peers.iter().any(|peer| !peer.removed && *peer.name == *host);
        let name: Arc<str> = if taken { format!("{id:x}").into() } else { host.into() };
        if !self.is_distributed() {
            // A new member starts with an empty disk, even if it has the name of a removed member.
            let disk = self.world.disk(&name);
            disk.files("").iter().for_each(|file| disk.remove(file));
        }
        peers.push(Peer { id, name, founder: false, removed: false });
    }

    /// Registers the host of a member that has never started again, after its peer URLs were corrected.
    pub fn rename_peer(&self, id: u64, peer_urls: &[String]) {
        let index = self.all_peers().iter().position(|peer| peer.id == id && !peer.founder);
        if let Some(index) = index.filter(|_| !self.is_distributed()) {
            self.all_peers().remove(index);
            self.register_peer(id, peer_urls);
        }
    }

    pub fn mark_peer_removed(&self, id: u64) {
        self.all_peers().iter_mut().filter(|peer| peer.id == id).for_each(|peer| peer.removed = true);
    }

    pub(super) fn locked_running(&self) -> MutexGuard<'_, BTreeMap<u64, Arc<Member>>> {
        self.running.lock()
    }

    /// Returns the running member, or `None` if it was killed.
    pub fn running(&self, id: u64) -> Option<Arc<Member>> {
        self.locked_running().get(&id).cloned()
    }

    pub(super) fn all_running(&self) -> Vec<Arc<Member>> {
        self.locked_running().values().cloned().collect()
    }

    pub fn set_client_urls(&self, id: u64, urls: Vec<String>) {
        self.client_urls.lock().insert(id, urls);
    }

    pub fn client_urls_of(&self, id: u64) -> Vec<String> {
        let urls = self.client_urls.lock();
        urls.get(&id).cloned().unwrap_or_default()
    }

    pub(super) fn locked_failures(&self) -> MutexGuard<'_, BTreeMap<u64, String>> {
        self.failures.lock()
    }

    /// Returns the members of the initial cluster, with the data for the Raft membership.
    pub(super) fn founders(&self) -> BTreeMap<u64, Node> {
        let node = |peer: &Peer| Node {
            name: peer.name.to_string(),
            peer_urls: vec![format!("https://{}:2380", peer.name)],
        };
        self.all_peers().iter().filter(|peer| peer.founder).map(|peer| (peer.id, node(peer))).collect()
    }

    /// Whether each member runs in its own process.
    pub fn is_distributed(&self) -> bool {
        self.peer_transport.is_some()
    }

    /// Sends a call to a member in another process.
    pub async fn ask(&self, member: &Member, to: u64, call: Call) -> Option<Reply> {
        let peers = self.peer_transport.as_ref()?;
        match peers.ask(member.id, to, member.peer_urls(to), call).await? {
            Reply::Removed => {
                member.end_removed(member.id);
                None
            }
            reply => Some(reply),
        }
    }
}

/// Returns the host of a URL: `etcd4` for `https://etcd4:2380`.
fn host_of(url: &str) -> &str {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    rest.rsplit_once(':').map_or(rest, |(host, _)| host)
}
