//! Invariant: the store is linearizable under all faults. Checks histories of puts, gets, deletes and
//! compare-and-swaps.

use std::sync::Arc;
use std::time::Duration;

use labkit_etcd::{
    Client, Compare, DeleteRangeRequest, EtcdError, PutRequest, RangeRequest, RequestOp, TxnRequest,
};
use labkit_sim::{Pace, World, run};
use labkit_test_support::linearizability::{Call, Operation, Outcome, check};
use parking_lot::Mutex;
use rand::Rng;

use crate::support::chaos::{for_each_seed, inject_random_faults};

const KEYS: u64 = 5;

pub(super) type History = Arc<Mutex<Vec<Call>>>;

#[test]
fn invariant_histories_are_linearizable() {
    for_each_seed(|world, etcd| async move {
        let history = History::default();
        let clients = world.component("clients");
        for number in 0..5_u64 {
            // Three clients use a fixed member each. Two use any member.
            let client = match number {
                0..3 => etcd.client_of_member("clients", &format!("etcd{}", number + 1)),
                _ => etcd.client("clients"),
            };
            clients.spawn(make_random_calls(world.clone(), client, number, history.clone(), false));
        }
        inject_random_faults(&world, &etcd, 6).await;
        clients.kill().await;
        let history = history.lock().clone();
        let answered = history.iter().filter(|call| call.outcome != Outcome::Unknown).count();
        assert!(answered > 200, "the clients got through: {answered}");
        assert_linearizable(&history);
    });
}

/// Serializable reads may be stale. The checker must detect that, or the test above would prove nothing.
#[test]
fn stale_reads_are_detected() {
    let found = (1..=20).any(|seed| {
        run(Pace::Virtual, seed, |world| async move {
            let config = labkit_etcd::EtcdConfig { members: 3, ..Default::default() };
            let etcd = labkit_etcd::Etcd::boot(&world, config).await;
            let history = History::default();
            let clients = world.component("clients");
            for number in 0..5_u64 {
                let client = etcd.client_of_member("clients", &format!("etcd{}", number % 3 + 1));
                clients.spawn(make_random_calls(world.clone(), client, number, history.clone(), true));
            }
            inject_random_faults(&world, &etcd, 3).await;
            clients.kill().await;
            check(&history.lock()).is_err()
        })
    });
    assert!(found);
}

/// Runs random calls on a few keys, one after another, with unique values.
pub(super) async fn make_random_calls(
    world: World,
    client: Client,
    number: u64,
    history: History,
    serializable: bool,
) {
    let mut rng = world.seed().stream(&format!("client/{number}"));
    let client = client.with_deadline(Duration::from_secs(2));
    let mut known = vec![None; usize::try_from(KEYS).unwrap()];
    for turn in 1..u64::MAX {
        let index = rng.gen_range(0..known.len());
        let key = format!("register/{index}");
        let value = number * 1_000_000 + turn;
        let operation = match rng.gen_range(0..10) {
            0..4 => Operation::Get,
            4..7 => Operation::Put(value),
            7 => Operation::Delete,
            _ => Operation::Swap { from: known[index], to: value },
        };
        let began = world.clock().elapsed();
        // The call is recorded before it starts. If the client is killed during the call, it remains in the history
        // without a response.
        let place = {
            let mut history = history.lock();
            let outcome = Outcome::Unknown;
            history.push(Call {
                key: key.clone(),
                began,
                ended: began,
                operation: operation.clone(),
                outcome,
            });
            history.len() - 1
        };
        let outcome = call(&client, &key, &operation, serializable).await.unwrap_or(Outcome::Unknown);
        match (&operation, &outcome) {
            (Operation::Put(value), Outcome::Done) => known[index] = Some(*value),
            (Operation::Swap { to, .. }, Outcome::Swapped(true)) => known[index] = Some(*to),
            (_, Outcome::Read(value)) => known[index] = *value,
            _ => {}
        }
        {
            let mut history = history.lock();
            history[place].outcome = outcome;
            history[place].ended = world.clock().elapsed();
        }
        tokio::time::sleep(Duration::from_millis(rng.gen_range(20..200))).await;
    }
}

async fn call(
    client: &Client,
    key: &str,
    operation: &Operation,
    serializable: bool,
) -> Result<Outcome, EtcdError> {
    let key = key.to_owned();
    Ok(match operation {
        Operation::Put(value) => {
            client.put(PutRequest::new(key, value.to_string())).await?;
            Outcome::Done
        }
        Operation::Delete => {
            client.delete_range(DeleteRangeRequest::key(key)).await?;
            Outcome::Done
        }
        Operation::Get => {
            let read = client.range(RangeRequest { serializable, ..RangeRequest::key(key) }).await?;
            let value = |bytes: &[u8]| std::str::from_utf8(bytes).unwrap().parse().unwrap();
            Outcome::Read(read.kvs.first().map(|kv| value(&kv.value)))
        }
        Operation::Swap { from, to } => {
            let compare = match from {
                Some(from) => Compare::value(key.clone(), from.to_string()),
                None => Compare::mod_revision(key.clone(), 0),
            };
            let success = vec![RequestOp::Put(PutRequest::new(key, to.to_string()))];
            let answer = client.txn(TxnRequest { compare: vec![compare], success, failure: vec![] }).await?;
            Outcome::Swapped(answer.succeeded)
        }
    })
}

pub(super) fn assert_linearizable(history: &[Call]) {
    let Err(calls) = check(history) else { return };
    let line = |call: &Call| {
        format!("{:>8?} - {:<8?} {:?} -> {:?}\n", call.began, call.ended, call.operation, call.outcome)
    };
    panic!(
        "no order explains what happened to {}:\n{}",
        calls[0].key,
        String::from_iter(calls.iter().map(line))
    );
}
