//! The cluster of members: boot, faults and status.
//!
//! - [`inspect`]: the keys and writes of the store, for checks.
//! - [`shared`]: state that all members share.
//! - [`sleep`]: writes that are deferred while the world sleeps.
//! - [`start`]: start and end of a member.

pub(crate) mod inspect;
pub(crate) mod shared;
pub(crate) mod sleep;
pub(crate) mod start;

use std::sync::{Arc, Weak};

use futures::future::BoxFuture;
use labkit_sim::seed::index_below;
use labkit_sim::{ComponentState, World};
use tokio::sync::mpsc;

use crate::client::Client;
pub use crate::config::{AutoCompaction, EtcdConfig};
use crate::error::UnknownMember;
use crate::member::exit::{Exit, ExitReason};
use crate::mvcc::store::Dump;
use crate::payload::Message;
use crate::peer::PeerHandshake;
use crate::server;
use crate::wal::SEGMENTS;
use inspect::StoreImage;
use shared::{Cluster, Peer};

/// Status of a member. A killed member has only a name, an id and a state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberStatus {
    pub name: String,
    pub id: u64,
    pub state: ComponentState,
    /// Whether the member leads and a quorum responds to it.
    pub is_leader: bool,
    /// Name of the leader that the member knows.
    pub leader: Option<String>,
    /// Raft role: `leader`, `follower`, `candidate` or `learner`; `down` for a killed member.
    pub role: &'static str,
    pub term: u64,
    /// Index of the last log entry.
    pub raft_index: u64,
    /// Highest log index that the member knows to be committed.
    pub commit_index: u64,
    pub applied_index: u64,
    pub revision: i64,
    pub db_size: i64,
}

/// Kills members that exit by themselves, because a component cannot kill itself.
async fn kill_exited_members(cluster: Weak<Cluster>, mut exits: mpsc::UnboundedReceiver<Exit>) {
    while let Some(Exit { id, reason }) = exits.recv().await {
        let Some(cluster) = cluster.upgrade() else { return };
        let Some(peer) = cluster.peers().into_iter().find(|peer| peer.id == id) else { continue };
        match reason {
            ExitReason::Removed => cluster.mark_peer_removed(id),
            // The member may have been killed and restarted in the meantime.
            ExitReason::Failed(_) if cluster.running(id).is_none_or(|member| !member.has_ended()) => continue,
            ExitReason::Failed(reason) => {
                cluster.world.trace().record(&peer.name, &peer.name, Message::Exit { reason });
            }
        }
        cluster.kill(&peer).await;
    }
}

/// An etcd cluster. The initial members are named etcd1 to etcdN, and so are their components and disks. Clones share
/// the cluster.
#[derive(Debug, Clone)]
pub struct Etcd {
    pub(crate) cluster: Arc<Cluster>,
}

impl Etcd {
    /// Starts the members. Returns when every member knows the first leader.
    pub fn boot(world: &World, config: EtcdConfig) -> BoxFuture<'_, Etcd> {
        Etcd::boot_from(world, config, None)
    }

    /// Like [`Etcd::boot`], with the keys of another cluster.
    pub fn boot_from<'a>(
        world: &'a World,
        config: EtcdConfig,
        image: Option<&'a StoreImage>,
    ) -> BoxFuture<'a, Etcd> {
        Etcd::boot_with(world, config, image.map(StoreImage::dump))
    }

    pub(crate) fn boot_with(world: &World, config: EtcdConfig, dump: Option<Dump>) -> BoxFuture<'_, Etcd> {
        Box::pin(async move {
            let (exits, exited) = mpsc::unbounded_channel();
            let cluster = Arc::new(Cluster::new(world, config, exits));
            labkit_sim::spawn(kill_exited_members(Arc::downgrade(&cluster), exited));
            let peers = cluster.peers();
            for peer in &peers {
                if let Some(dump) = &dump {
                    cluster.replace_disk(peer, dump).await.expect("a new disk has space");
                }
                cluster.start(peer).await;
            }
            // One founding member campaigns immediately. The seed decides which one.
            let founder = index_below(&mut world.seed().stream("etcd/founder"), peers.len());
            if let Some(founder) = cluster.running(peers[founder].id) {
                let raft = founder.raft().clone();
                // An error means that the member has ended; its status reports it as killed.
                let _ = founder.component.run(async move { raft.trigger().elect().await }).await;
            }
            for member in cluster.all_running() {
                member.wait_leader().await;
            }
            Etcd { cluster }
        })
    }

    /// Makes the members check each other's certificates from now on. Only the first call has an effect.
    pub fn set_peer_handshake(&self, handshake: Box<dyn PeerHandshake>) {
        self.cluster.peer_handshake.get_or_init(|| handshake);
    }

    /// Returns the status of every member, in the order in which they joined.
    pub fn members(&self) -> Vec<MemberStatus> {
        self.cluster.peers().iter().map(|peer| self.status_of(peer)).collect()
    }

    fn status_of(&self, peer: &Peer) -> MemberStatus {
        let (name, id) = (peer.name.to_string(), peer.id);
        let Some(member) = self.cluster.running(id) else {
            return MemberStatus {
                name,
                id,
                state: ComponentState::Killed,
                is_leader: false,
                leader: None,
                role: "down",
                term: 0,
                raft_index: 0,
                commit_index: 0,
                applied_index: 0,
                revision: 0,
                db_size: 0,
            };
        };
        let status = server::status(&member);
        MemberStatus {
            name,
            id,
            state: member.component.state(),
            is_leader: status.leader == id,
            leader: member.leader().id.map(|leader| self.cluster.name_of(leader).to_string()),
            role: member.role(),
            term: status.raft_term,
            raft_index: status.raft_index,
            commit_index: member.commit_index(),
            applied_index: status.raft_applied_index,
            revision: status.header.revision,
            db_size: status.db_size,
        }
    }

    /// Returns the leader with the highest term among the members that run and are not paused.
    pub fn leader(&self) -> Option<String> {
        let leaders =
            self.members().into_iter().filter(|m| m.is_leader && m.state == ComponentState::Running);
        leaders.max_by_key(|member| member.term).map(|member| member.name)
    }

    /// Kills a member as SIGKILL does. Its disk survives.
    pub fn kill<'a>(&'a self, member: &'a str) -> BoxFuture<'a, Result<(), UnknownMember>> {
        Box::pin(async move {
            let peer = self.cluster.peer(member)?;
            self.cluster.kill(&peer).await;
            Ok(())
        })
    }

    /// Cuts a member's power: kills it and drops the data that was not synced to its disk.
    pub fn power_off<'a>(&'a self, member: &'a str) -> BoxFuture<'a, Result<(), UnknownMember>> {
        Box::pin(async move {
            self.kill(member).await?;
            self.cluster.world.disk(member).power_loss();
            Ok(())
        })
    }

    /// Flips a byte in the middle of a member's log. Returns the file and the offset. The member detects the damage at
    /// its next start and fails to start.
    pub fn corrupt_log(&self, member: &str) -> Result<(String, usize), UnknownMember> {
        let peer = self.cluster.peer(member)?;
        let disk = self.cluster.world.disk(&peer.name);
        let file = disk.files(SEGMENTS).pop().unwrap_or_default();
        let offset = disk.read(&file).len() / 2;
        disk.corrupt(&file, offset);
        Ok((file, offset))
    }

    /// Starts a killed member from its disk, or an added member with an empty disk.
    pub fn start<'a>(&'a self, member: &'a str) -> BoxFuture<'a, Result<(), UnknownMember>> {
        Box::pin(async move {
            let peer = self.cluster.peer(member)?;
            if !peer.removed && self.cluster.running(peer.id).is_none() {
                self.cluster.start(&peer).await;
            }
            Ok(())
        })
    }

    /// Returns the error of the member's last start, if that start failed.
    pub fn start_error(&self, member: &str) -> Option<String> {
        let peer = self.cluster.peer(member).ok()?;
        self.cluster.locked_failures().get(&peer.id).cloned()
    }

    /// Pauses a member as SIGSTOP does.
    pub fn pause(&self, member: &str) -> Result<(), UnknownMember> {
        self.with_component(member, |component| component.pause())
    }

    /// Resumes a paused member.
    pub fn resume(&self, member: &str) -> Result<(), UnknownMember> {
        self.with_component(member, |component| component.resume())
    }

    fn with_component(
        &self,
        member: &str,
        act: impl FnOnce(&labkit_sim::Component),
    ) -> Result<(), UnknownMember> {
        let peer = self.cluster.peer(member)?;
        if let Some(running) = self.cluster.running(peer.id) {
            act(&running.component);
        }
        Ok(())
    }

    /// Creates a client with the name `from` in the trace. The client uses one member, and switches to the next one
    /// when that member refuses, disconnects or does not respond.
    pub fn client(&self, from: &str) -> Client {
        Client::new(self.cluster.clone(), from, self.cluster.peers().iter().map(|peer| peer.id).collect())
    }

    /// Creates a client that uses only one member.
    ///
    /// # Panics
    /// If there is no such member.
    pub fn client_of_member(&self, from: &str, member: &str) -> Client {
        let peer = self.cluster.peer(member).expect("the member is one of etcd1 to etcdN");
        Client::new(self.cluster.clone(), from, vec![peer.id])
    }

    /// Sets the URLs at which external clients reach a member. `member list` shows them.
    pub fn set_client_urls(&self, member: &str, urls: Vec<String>) -> Result<(), UnknownMember> {
        let peer = self.cluster.peer(member)?;
        self.cluster.set_client_urls(peer.id, urls);
        Ok(())
    }
}
