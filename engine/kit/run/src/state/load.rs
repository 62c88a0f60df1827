//! A load generator that writes in the background and records the result of every write: acknowledged, failed
//! (definitely not applied) or unknown (it may have been applied, or may still be).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use labkit_cluster::Cluster;
use labkit_cluster::etcd::{self, EtcdError, PutRequest, RangeRequest, RequestOp, ResponseOp, TxnRequest};
use labkit_notation::duration::millis;
use labkit_sim::{Clock, Component};
use labkit_text::{Text, text};
use parking_lot::Mutex;
use serde::Serialize;
use serde_json::Value;
use tokio::time::{Instant, MissedTickBehavior};

use super::Run;

/// Number of reads in one transaction. etcd allows at most 128 operations.
const READS_PER_TXN: usize = 100;

/// A read with this revision gets the current value.
const CURRENT_REVISION: i64 = 0;

/// A load generator. Clones share the same writer.
#[derive(Debug, Clone)]
pub struct Load {
    log: Arc<Mutex<WriteLog>>,
    writer: Component,
}

#[derive(Debug, Default)]
struct WriteLog {
    writes: Vec<Write>,
    began: Duration,
    /// Time when the writer stopped.
    ended: Option<Duration>,
    is_stopping: bool,
}

#[derive(Debug)]
struct Write {
    key: String,
    value: String,
    outcome: Outcome,
    finished_at: Duration,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Acknowledged { revision: i64 },
    Failed,
    Unknown,
}

/// The results of a load, as reports and CEL expressions see them.
#[derive(Debug, Clone, Copy, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Counts {
    pub acknowledged: u64,
    pub failed: u64,
    pub unknown: u64,
    /// Longest period without an acknowledged write.
    pub outage_ms: u64,
    #[serde(rename = "outage")]
    outage_seconds: f64,
}

impl Load {
    /// Starts to write. `writes` are the keys and values. `interval` is the minimum time from one write to the next,
    /// and `timeout` the time after which the result of a write is unknown.
    pub fn start(
        cluster: &Cluster,
        id: &str,
        interval: Duration,
        timeout: Duration,
        writes: impl Iterator<Item = (String, String)> + Send + 'static,
    ) -> Load {
        let clock = cluster.world().clock().clone();
        let log = Arc::new(Mutex::new(WriteLog { began: clock.elapsed(), ..WriteLog::default() }));
        let writer = cluster.world().component(id);
        let load = Load { log, writer };
        let client = cluster.etcd_client(id).with_deadline(timeout);
        load.writer.spawn(load.clone().write_loop(client, clock, interval, writes));
        load
    }

    async fn write_loop(
        self,
        client: etcd::Client,
        clock: Clock,
        interval: Duration,
        writes: impl Iterator<Item = (String, String)>,
    ) {
        let mut ticks = tokio::time::interval_at(Instant::now(), interval);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        for (key, value) in writes {
            ticks.tick().await;
            if self.log.lock().is_stopping {
                break;
            }
            let put = client.put(PutRequest::new(key.clone(), value.clone())).await;
            let outcome = match put {
                Ok(response) => Outcome::Acknowledged { revision: response.header.revision },
                Err(error) if error.is_ambiguous() => Outcome::Unknown,
                Err(_) => Outcome::Failed,
            };
            self.log.lock().writes.push(Write { key, value, outcome, finished_at: clock.elapsed() });
        }
        self.log.lock().ended = Some(clock.elapsed());
    }

    /// Stops the load after the current write.
    pub fn stop(&self) {
        self.log.lock().is_stopping = true;
    }

    pub fn counts(&self, now: Duration) -> Counts {
        let log = self.log.lock();
        let mut counts = Counts::default();
        let mut last = log.began;
        let mut outage = Duration::ZERO;
        for write in &log.writes {
            match write.outcome {
                Outcome::Acknowledged { .. } => {
                    counts.acknowledged += 1;
                    outage = outage.max(write.finished_at.saturating_sub(last));
                    last = write.finished_at;
                }
                Outcome::Failed => counts.failed += 1,
                Outcome::Unknown => counts.unknown += 1,
            }
        }
        outage = outage.max(log.ended.unwrap_or(now).saturating_sub(last));
        counts.outage_ms = millis(outage);
        counts.outage_seconds = counts.outage_ms as f64 / 1000.0;
        counts
    }

    /// Returns the acknowledged writes that are missing in etcd, as `key=value`.
    pub async fn lost(&self, client: &etcd::Client) -> Result<Vec<String>, Text> {
        let acknowledged: Vec<_> = self.log.lock().writes.iter().filter_map(AcknowledgedWrite::of).collect();
        let mut lost = Vec::new();
        for batch in acknowledged.chunks(READS_PER_TXN) {
            let missing = missing_writes(client, batch).await;
            lost.extend(missing.map_err(|error| text!("reading the acknowledged writes: {error}"))?);
        }
        Ok(lost.iter().map(|write| format!("{}={}", write.key, write.value)).collect())
    }
}

struct AcknowledgedWrite {
    key: String,
    value: String,
    revision: i64,
}

impl AcknowledgedWrite {
    fn of(write: &Write) -> Option<AcknowledgedWrite> {
        let Outcome::Acknowledged { revision } = write.outcome else { return None };
        Some(AcknowledgedWrite { key: write.key.clone(), value: write.value.clone(), revision })
    }

    /// Whether a response has this write, or a later one that has replaced it.
    fn is_in(&self, response: &ResponseOp) -> bool {
        let ResponseOp::Range(range) = response else { return false };
        range.kvs.first().is_some_and(|found| {
            (found.mod_revision == self.revision && found.value == self.value.as_bytes())
                || (found.create_revision..found.mod_revision).contains(&self.revision)
        })
    }
}

/// Reads each key at the revision of its write, so that later changes do not matter. After a compaction, only the current
/// values are left.
async fn missing_writes<'a>(
    client: &etcd::Client,
    batch: &'a [AcknowledgedWrite],
) -> Result<Vec<&'a AcknowledgedWrite>, EtcdError> {
    let read_all = |revision_of: fn(&AcknowledgedWrite) -> i64| {
        let read = |write: &AcknowledgedWrite| {
            RequestOp::Range(RangeRequest {
                revision: revision_of(write),
                ..RangeRequest::key(write.key.clone())
            })
        };
        client.txn(TxnRequest { success: batch.iter().map(read).collect(), ..TxnRequest::default() })
    };
    let found = match read_all(|write| write.revision).await {
        Err(EtcdError::Compacted) => read_all(|_| CURRENT_REVISION).await?,
        // etcd has not reached a revision that it acknowledged. Split the batch to find the missing writes.
        Err(EtcdError::FutureRevision) if batch.len() > 1 => {
            let (first, second) = batch.split_at(batch.len() / 2);
            let mut lost = Box::pin(missing_writes(client, first)).await?;
            lost.extend(Box::pin(missing_writes(client, second)).await?);
            return Ok(lost);
        }
        Err(EtcdError::FutureRevision) => return Ok(batch.iter().collect()),
        result => result?,
    };
    let pairs = batch.iter().zip(&found.responses);
    Ok(pairs.filter(|(write, response)| !write.is_in(response)).map(|(write, _)| write).collect())
}

impl Run {
    /// Starts a load generator: see [`Load::start`].
    pub fn start_load(
        &self,
        id: &str,
        interval: Duration,
        timeout: Duration,
        writes: impl Iterator<Item = (String, String)> + Send + 'static,
    ) -> Result<(), Text> {
        if self.state.lock().loads.contains_key(id) {
            return Err(text!("the load {id} already exists"));
        }
        let load = Load::start(self.simulation(), id, interval, timeout, writes);
        self.state.lock().loads.insert(id.to_owned(), load);
        Ok(())
    }

    pub fn stop_load(&self, id: &str) -> Result<(), Text> {
        let load = self.load(id).ok_or_else(|| text!("there is no load {id}"))?;
        load.stop();
        Ok(())
    }

    pub fn load(&self, id: &str) -> Option<Load> {
        self.state.lock().loads.get(id).cloned()
    }

    pub fn load_ids(&self) -> BTreeSet<String> {
        self.state.lock().loads.keys().cloned().collect()
    }

    /// Results of all loads, by id.
    pub fn load_table(&self) -> Value {
        let now = self.now();
        let state = self.state.lock();
        let table: BTreeMap<_, _> = state.loads.iter().map(|(id, load)| (id, load.counts(now))).collect();
        serde_json::to_value(table).expect("counts are plain data")
    }
}
