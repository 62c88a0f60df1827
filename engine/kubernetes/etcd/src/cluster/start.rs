//! Starts and kills members.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_sim::{Pace, log_info};

use super::shared::{Cluster, Peer};
use crate::entry::{Node, Raft};
use crate::member::Member;
use crate::mvcc::store::Dump;
use crate::payload::Message;
use crate::raft::log::{Log, OpenedLog};
use crate::raft::log_size::{LogLimits, limit_log_size};
use crate::raft::network::Links;
use crate::raft::state_machine::StateMachine;
use crate::wal::{Disk, Identity, TornRecord, WalError};
use crate::{election, raft, restore, server};

/// Reason why a member did not start.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StartError {
    #[error(transparent)]
    Wal(#[from] WalError),
    #[error(transparent)]
    Raft(#[from] openraft::error::Fatal<u64>),
}

impl Cluster {
    /// Starts a member from its disk. If that fails, the error is stored and recorded in the trace.
    pub(super) async fn start(self: &Arc<Self>, peer: &Peer) {
        let disk = Disk::Simulated(self.world.disk(&peer.name));
        let founders = peer.founder.then(|| self.founders());
        self.locked_failures().remove(&peer.id);
        let identity = Identity { member_id: peer.id, cluster_id: self.id };
        let started = async {
            let found = Log::open(disk.clone(), identity, founders).await?;
            self.start_with_log(peer, disk.clone(), found).await
        };
        if let Err(error) = started.await {
            let reason = error.to_string();
            self.locked_failures().insert(peer.id, reason.clone());
            self.world.trace().record(&peer.name, &peer.name, Message::Exit { reason });
        }
    }

    /// Starts a member with the log that was read from its disk.
    pub async fn start_with_log(
        self: &Arc<Self>,
        peer: &Peer,
        disk: Disk,
        found: OpenedLog,
    ) -> Result<(), StartError> {
        let component = self.world.component(&peer.name);
        let (exits, writes) = (self.exits.clone(), self.writes.clone());
        let member = Arc::new(Member::new(
            &self.world,
            component.clone(),
            peer.id,
            self.id,
            &self.config,
            exits,
            writes,
        ));
        if let Some(torn) = found.torn {
            let TornRecord { file, offset, bytes } = torn;
            self.world.trace().record(&peer.name, &peer.name, Message::Repair { file, offset, bytes });
        }
        let machine = StateMachine::open(member.clone(), disk).await?;
        found.log.align_with_snapshot(machine.snapshots.clone()).await?;
        let log = found.log.status();
        if self.config.syncs_in_parallel {
            found.log.sync_in_parallel(&member.applied_state().membership);
        }
        // A graded run is short, and further snapshots would change the trace of submissions.
        let limits = if self.is_distributed() { LogLimits::OWN_PROCESS } else { LogLimits::LIVE_LAB };
        let log_to_limit =
            (self.config.limits_log || self.is_distributed() || self.world.clock().pace() != Pace::Virtual)
                .then(|| found.log.clone());
        let raft = component.run(async {
            let links = Links { cluster: self.clone(), member: member.clone() };
            Raft::new(peer.id, Arc::new(raft::config::config(&self.config)), links, found.log, machine).await
        });
        member.set_raft(raft.await?, log);
        let handle = member.clone();
        component.spawn(async move {
            log_info(0, || {
                format!("starting the etcd server {} with the member ID {:x}", handle.name, handle.id)
            });
            handle.follow_raft().await;
        });
        if let Some(log) = log_to_limit {
            component.spawn(limit_log_size(member.clone(), log, limits));
        }
        component.spawn(election::run(self.clone(), member.clone()));
        component.spawn(server::expire_leases(self.clone(), member.clone()));
        component.spawn(server::notify_progress(member.clone()));
        if self.config.auto_compaction.is_some() {
            component.spawn(server::auto_compact(self.clone(), member.clone()));
        }
        if !self.is_distributed() {
            component.spawn(server::monitor_clock_drift(self.clone(), member.clone()));
        }
        if !peer.founder && !self.is_distributed() {
            component.spawn(server::publish(self.clone(), member.clone()));
        }
        self.locked_running().insert(peer.id, member);
        self.world.network().set_down(&peer.name, false);
        Ok(())
    }

    /// Replaces the files of a stopped member with those of a new member that has this store.
    pub async fn replace_disk(&self, peer: &Peer, dump: &Dump) -> Result<(), String> {
        let node = |peer: &Peer| Node {
            name: peer.name.to_string(),
            peer_urls: vec![format!("https://{}:2380", peer.name)],
        };
        let members: BTreeMap<u64, Node> = self.peers().iter().map(|peer| (peer.id, node(peer))).collect();
        let disk = self.world.disk(&peer.name);
        disk.files("").iter().for_each(|file| disk.remove(file));
        self.writes.restored(dump.revision());
        let identity = Identity { member_id: peer.id, cluster_id: self.id };
        let created = restore::create_member(Disk::Simulated(disk), identity, &members, dump).await;
        created.map_err(|error| error.to_string())
    }

    /// Kills a member as SIGKILL does.
    pub(super) async fn kill(&self, peer: &Peer) {
        let Some(running) = self.running(peer.id) else { return };
        self.world.network().set_down(&peer.name, true);
        self.locked_running().remove(&peer.id);
        running.component.kill().await;
    }
}
