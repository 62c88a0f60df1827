//! Tests of the store through its public API: in virtual time, with faults and many seeds, and with the real etcdctl.

mod acknowledged_writes;
mod changes;
mod clients;
mod ctl;
mod data_directory;
mod determinism;
mod elections;
mod etcdctl;
mod every_step;
mod golden;
mod leases;
mod members;
mod process;
mod restored;
mod snapshots;
mod watches;

use std::collections::BTreeSet;
use std::time::Duration;

use labkit_etcd::{Client, Etcd, EtcdConfig, EtcdError, PutRequest, RangeRequest};
use labkit_sim::{Pace, RuleId, World};

/// Seeds with which a property is tested.
fn seeds() -> std::ops::Range<u64> {
    0..labkit_test_host::seeds(2, 10)
}

/// Runs `body` in a world with virtual time. Fails if a component panicked.
fn run_virtual<Fut: Future>(seed: u64, body: impl FnOnce(World) -> Fut) -> Fut::Output {
    labkit_sim::run(Pace::Virtual, seed, |world| async move {
        let output = body(world.clone()).await;
        assert!(world.bugs().is_empty(), "seed {seed}: {:?}", world.bugs());
        output
    })
}

async fn boot(world: &World, members: u8) -> Etcd {
    Etcd::boot(world, EtcdConfig { members, ..EtcdConfig::default() }).await
}

/// Runs `body` with a cluster of this size.
fn run_cluster<Fut: Future>(seed: u64, members: u8, body: impl FnOnce(World, Etcd) -> Fut) -> Fut::Output {
    run_virtual(seed, |world| async move {
        let etcd = boot(&world, members).await;
        body(world, etcd).await
    })
}

/// Kills a member, and waits until its real directory is unlocked. The member runs in the test's process, so a write on
/// another thread can outlive it.
async fn kill_and_await_unlock(world: &World, member: &str, data_dir: &std::path::Path) {
    world.find(member).unwrap().kill().await;
    let file = std::fs::File::open(data_dir.join("member/lock")).unwrap();
    tokio::task::spawn_blocking(move || file.lock()).await.unwrap().unwrap();
}

fn follower(etcd: &Etcd) -> String {
    etcd.members().into_iter().find(|member| !member.is_leader).expect("three members").name
}

async fn put(client: &Client, key: &str, value: &str) -> Result<i64, EtcdError> {
    let put = PutRequest::new(key.to_owned(), value.to_owned());
    client.put(put).await.map(|response| response.header.revision)
}

async fn get(client: &Client, key: &str) -> Result<Option<String>, EtcdError> {
    let read = client.range(RangeRequest::key(key.to_owned())).await?;
    Ok(read.kvs.first().map(|kv| String::from_utf8_lossy(&kv.value).into_owned()))
}

/// Reads a member's own store, which may be stale.
async fn get_stale(etcd: &Etcd, member: &str, key: &str) -> Option<String> {
    let read = RangeRequest { serializable: true, ..RangeRequest::key(key.to_owned()) };
    let read = etcd.client_of_member("etcdctl", member).range(read).await.unwrap();
    read.kvs.first().map(|kv| String::from_utf8_lossy(&kv.value).into_owned())
}

/// Isolates `alone` from the other members. Clients still reach all members.
fn isolate(world: &World, etcd: &Etcd, alone: &str) -> RuleId {
    let others: BTreeSet<String> =
        etcd.members().into_iter().map(|member| member.name).filter(|name| name != alone).collect();
    let groups = vec![BTreeSet::from([alone.to_owned()]), others];
    world.network().add(labkit_sim::Rule::Partition { groups })
}

/// Waits for a leader other than `old`. Returns its name and how long this took.
async fn new_leader(world: &World, etcd: &Etcd, old: &str) -> (String, Duration) {
    let since = world.clock().elapsed();
    loop {
        if let Some(leader) = etcd.leader().filter(|leader| leader != old) {
            return (leader, world.clock().elapsed() - since);
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}
