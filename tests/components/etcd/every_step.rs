//! A member crashes at every single disk operation (append, sync, rename, truncation or removal), and must restart with
//! all acknowledged writes. The same run is repeated for each operation, and for each possible state of the unsynced
//! data, so nothing depends on chance.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_etcd::{DeleteRangeRequest, MemberChange};
use labkit_sim::{ComponentState, Hang, Unsynced};
use parking_lot::Mutex;

use super::*;

/// Ways to end a member: a kill, or a power loss that leaves this much of the unsynced data.
const ENDS: [Option<Unsynced>; 4] = [None, Some(Unsynced::Lost), Some(Unsynced::Torn), Some(Unsynced::Zeros)];

/// A run that is interrupted at a disk operation.
struct Run {
    world: World,
    etcd: Etcd,
    client: Client,
    victim: String,
    /// Acknowledged keys and their revisions.
    acknowledged: Arc<Mutex<BTreeMap<String, i64>>>,
}

impl Run {
    async fn begin(world: World, seed: u64, members: u8, victim: Option<&str>) -> Run {
        let syncs_in_parallel = seed % 2 == 1;
        let config = EtcdConfig { members, snapshot_count: 4, syncs_in_parallel, ..EtcdConfig::default() };
        let etcd = Etcd::boot(&world, config).await;
        let victim = victim.map_or_else(|| follower(&etcd), ToOwned::to_owned);
        let client = etcd.client("writer").with_deadline(Duration::from_secs(60));
        Run { world, etcd, client, victim, acknowledged: Arc::default() }
    }

    async fn put(&self, keys: &str, count: usize) {
        for number in 0..count {
            let key = format!("{keys}/{number}");
            let revision = put(&self.client, &key, &"x".repeat(40 * number)).await.unwrap();
            self.acknowledged.lock().insert(key, revision);
        }
    }

    /// Ends the victim in its current state, and starts it again.
    async fn restart_victim(&self, end: Option<Unsynced>) {
        let disk = self.world.disk(&self.victim);
        self.etcd.kill(&self.victim).await.unwrap();
        disk.recover();
        if let Some(unsynced) = end {
            disk.power_loss_with(unsynced);
        }
        self.etcd.start(&self.victim).await.unwrap();
        assert_eq!(self.etcd.start_error(&self.victim), None);
    }

    /// Checks that the victim has all acknowledged writes, and the same data as every other member.
    async fn check(&self) {
        put(&self.client, "after", "x").await.unwrap();
        let own = self.etcd.client_of_member("reader", &self.victim).with_deadline(Duration::from_secs(60));
        let read = own.range(RangeRequest::prefix("")).await.unwrap();
        for (key, revision) in &*self.acknowledged.lock() {
            let found = read.kvs.iter().find(|kv| kv.key == key.as_bytes()).map(|kv| kv.mod_revision);
            // The revision may be newer, because an unacknowledged write may have put the key again.
            assert!(found >= Some(*revision), "{key}: {revision}, {found:?}");
        }
        let hash = own.hash_kv(0).await.unwrap().hash;
        for member in self.etcd.members().into_iter().filter(|member| member.state == ComponentState::Running)
        {
            let other = self.etcd.client_of_member("reader", &member.name);
            other.range(RangeRequest::key("after")).await.unwrap();
            assert_eq!(other.hash_kv(0).await.unwrap().hash, hash, "{}", member.name);
        }
    }
}

/// Runs `prepare` and then `act`, and crashes the victim at each disk operation of `act` in turn. Without a name, the
/// victim is a follower. Returns the number of operations.
fn crash_at_every_step(
    members: u8,
    victim: Option<&str>,
    prepare: impl AsyncFn(&Run),
    act: impl AsyncFn(&Run),
) -> u64 {
    let (prepare, act) = (&prepare, &act);
    let mut visited = 0;
    for (seed, end) in (0..).zip(ENDS) {
        for after in 0.. {
            let answers_last = after % 2 == 1;
            let is_through = run_virtual(seed, |world| async move {
                let run = Run::begin(world.clone(), seed, members, victim).await;
                prepare(&run).await;
                let disk = world.disk(&run.victim);
                disk.hang(Hang { after: after / 2, answers_last });
                let is_through = tokio::select! {
                    biased;
                    () = disk.hung() => false,
                    () = act(&run) => true,
                };
                eprintln!("{end:?} after step {}, answered: {answers_last}", after / 2);
                run.restart_victim(end).await;
                run.check().await;
                run.restart_victim(end).await;
                run.check().await;
                is_through
            });
            visited = visited.max(after / 2);
            if is_through {
                break;
            }
        }
    }
    visited
}

#[test]
fn a_single_member_survives_crashes_during_writes_and_snapshots() {
    let steps = crash_at_every_step(
        1,
        Some("etcd1"),
        async |run| run.put("before", 2).await,
        async |run| {
            run.put("log", 12).await;
        },
    );
    assert!(steps > 40, "{steps}");
}

#[test]
fn a_single_member_survives_crashes_during_a_compaction() {
    let steps = crash_at_every_step(
        1,
        Some("etcd1"),
        async |run| run.put("before", 5).await,
        async |run| {
            run.client.delete_range(DeleteRangeRequest::key("gone")).await.unwrap();
            run.put("again", 2).await;
            run.client.compact(5).await.unwrap();
            run.put("again", 4).await;
        },
    );
    assert!(steps > 10, "{steps}");
}

/// The follower was down while the other members purged the entries that it needs.
#[test]
fn a_follower_survives_crashes_while_it_installs_a_snapshot() {
    let steps = crash_at_every_step(
        3,
        None,
        async |run| {
            run.put("before", 3).await;
            run.etcd.kill(&run.victim).await.unwrap();
            run.put("missed", 30).await;
        },
        async |run| {
            run.etcd.start(&run.victim).await.unwrap();
            run.put("meanwhile", 6).await;
            tokio::time::sleep(Duration::from_secs(2)).await;
        },
    );
    assert!(steps > 10, "{steps}");
}

#[test]
fn a_follower_survives_crashes_during_membership_changes() {
    let steps = crash_at_every_step(
        3,
        None,
        async |run| {
            run.put("before", 3).await;
            tokio::time::sleep(Duration::from_secs(6)).await;
        },
        async |run| {
            let peer_urls = vec!["https://etcd4:2380".to_owned()];
            let added =
                run.client.change_members(MemberChange::Add { peer_urls, learner: true }).await.unwrap();
            run.put("with four", 3).await;
            run.client.change_members(MemberChange::Remove { id: added.id }).await.unwrap();
            run.put("with three", 3).await;
        },
    );
    assert!(steps > 10, "{steps}");
}

#[test]
fn a_new_member_survives_crashes_while_it_joins() {
    let steps = crash_at_every_step(
        3,
        Some("etcd4"),
        async |run| {
            run.put("before", 12).await;
            tokio::time::sleep(Duration::from_secs(6)).await;
            let peer_urls = vec!["https://etcd4:2380".to_owned()];
            run.client.change_members(MemberChange::Add { peer_urls, learner: false }).await.unwrap();
        },
        async |run| {
            run.etcd.start(&run.victim).await.unwrap();
            run.put("meanwhile", 6).await;
            tokio::time::sleep(Duration::from_secs(2)).await;
        },
    );
    assert!(steps > 5, "{steps}");
}

#[test]
fn a_member_survives_crashes_during_its_first_start() {
    let steps = crash_at_every_step(
        1,
        Some("etcd1"),
        async |run| {
            run.etcd.kill(&run.victim).await.unwrap();
            let disk = run.world.disk(&run.victim);
            disk.files("").iter().for_each(|file| disk.remove(file));
        },
        async |run| {
            run.etcd.start(&run.victim).await.unwrap();
            run.put("first", 2).await;
        },
    );
    assert!(steps > 5, "{steps}");
}
