//! Random faults. Each group of components has a series of its own, so faults of different groups overlap.

use std::time::Duration;

use futures::future::join_all;
use labkit_cluster::{Cluster, Fault, FaultError};
use labkit_sim::Rng;
use rand::Rng as _;
use rand::seq::SliceRandom;
use tokio::time::{Instant, sleep, sleep_until};

use super::leaders::Resumed;

const MEMBERS: &[&str] = &["etcd/etcd1", "etcd/etcd2", "etcd/etcd3"];
const API_SERVERS: &[&str] = &["apiServer/0", "apiServer/1"];
const MANAGERS: &[&str] = &["controllerManager/0", "controllerManager/1"];
const SCHEDULERS: &[&str] = &["scheduler/0", "scheduler/1"];
const NODES: &[&str] = &["node/worker1", "node/worker2", "node/worker3", "node/worker4"];

/// Components that suffer one fault at a time.
struct Group {
    victims: &'static [&'static str],
    /// The other ends of their links.
    peers: &'static [&'static [&'static str]],
    /// The longest fault. It exceeds the timeouts that matter for this group.
    seconds_max: u64,
}

const GROUPS: [Group; 6] = [
    Group { victims: MEMBERS, peers: &[MEMBERS, API_SERVERS], seconds_max: 30 },
    Group { victims: API_SERVERS, peers: &[MEMBERS, MANAGERS, SCHEDULERS, NODES], seconds_max: 70 },
    Group { victims: MANAGERS, peers: &[API_SERVERS], seconds_max: 70 },
    Group { victims: SCHEDULERS, peers: &[API_SERVERS], seconds_max: 70 },
    Group { victims: NODES.split_at(2).0, peers: &[API_SERVERS], seconds_max: 180 },
    Group { victims: NODES.split_at(2).1, peers: &[API_SERVERS], seconds_max: 180 },
];

/// Injects faults until `end`, and heals all of them. Returns their number.
pub async fn inject(cluster: &Cluster, round: usize, end: Instant) -> u64 {
    let series = GROUPS.iter().map(|group| async move {
        let mut rng = cluster.world().seed().stream(&format!("faults/{round}/{}", group.victims[0]));
        let mut count = 0;
        loop {
            sleep_until(end.min(Instant::now() + Duration::from_millis(rng.gen_range(0..120_000)))).await;
            if Instant::now() >= end {
                return count;
            }
            let seconds_max = if rng.gen_bool(0.3) { 3 } else { group.seconds_max };
            let lasts = Duration::from_millis(rng.gen_range(10..seconds_max * 1000));
            // Sometimes the whole group fails: etcd loses its quorum, or no API server answers.
            let number = if rng.gen_bool(0.15) { group.victims.len() } else { 1 };
            let victims: Vec<&str> = group.victims.choose_multiple(&mut rng, number).copied().collect();
            let faults: Vec<Fault> = victims.iter().map(|victim| draw(group, victim, &mut rng)).collect();
            join_all(faults.iter().map(|fault| suffer(cluster, fault, end.min(Instant::now() + lasts))))
                .await;
            count += number as u64;
        }
    });
    join_all(series).await.into_iter().sum()
}

fn draw(group: &Group, victim: &str, rng: &mut Rng) -> Fault {
    let mut peers = group.peers.choose(rng).unwrap().to_vec();
    peers.retain(|peer| *peer != victim);
    if rng.gen_bool(0.25) {
        peers = vec![*peers.choose(rng).unwrap()];
    }
    let link = format!("{victim} | {}", peers.join(", "));
    let process = victim.replace("node/", if rng.gen_bool(0.8) { "kubelet/" } else { "kubeProxy/" });
    match rng.gen_range(0..9) {
        0 | 1 if victim.starts_with("node/") => Fault::PowerOff(victim.to_owned()),
        0 | 1 if victim.starts_with("etcd/") => Fault::PowerLoss(victim.to_owned()),
        0..=2 => Fault::Kill(process),
        3 | 4 => Fault::Pause(process),
        5 | 6 => Fault::Partition(link),
        7 => Fault::Delay { link, by: Duration::from_millis(rng.gen_range(1..3000)) },
        _ => Fault::Drop { link, probability: rng.gen_range(0.05..0.5) },
    }
}

async fn suffer(cluster: &Cluster, fault: &Fault, until: Instant) {
    let injected = cluster.inject(fault).await.unwrap();
    sleep_until(until).await;
    if let Fault::Pause(process) = fault {
        cluster.world().trace().record(process, process, Resumed);
    }
    let mut healed = injected.heal().await;
    // An API server does not start while etcd is down. Its supervisor would try again.
    while let Err(FaultError::Restart(target, _)) = &healed {
        let target = target.to_string();
        let _it_may_have_ended = cluster.stop(&target).await;
        sleep(Duration::from_secs(1)).await;
        healed = cluster.start(&target).await.map(drop);
    }
    healed.unwrap();
}
