//! Reads the trace: a controller manager or a scheduler sends writes only while it holds its lease.
//!
//! A lease does not fence, here as upstream. So there are two exceptions: [`AFTER_A_PAUSE`] and [`AFTER_A_TAKEOVER`].

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_cluster::client::{HttpRequest, HttpResponse};
use labkit_sim::{Payload, Record, RecordId, Trace};
use serde_json::{Value, json};

use super::digest;

/// A leader that was paused learns of its successor within a retry period (2 s) and the renew deadline (10 s).
const AFTER_A_PAUSE: Duration = Duration::from_secs(12);
/// The response to a leader's last renewal can take 5 s. With the 12 s that follow, that exceeds the lease's 15 s.
const AFTER_A_TAKEOVER: Duration = Duration::from_secs(2);
const VIOLATIONS_MAX: usize = 5;

/// The trace record of a process that continues after a pause.
#[derive(Debug)]
pub struct Resumed;

impl Payload for Resumed {
    fn kind(&self) -> &str {
        "Resumed"
    }

    fn fields(&self) -> Value {
        json!({})
    }
}

/// What a replica does.
#[derive(Clone, Copy)]
enum Action<'a> {
    /// Its request with this id has written the lease.
    Renews(RecordId),
    Writes(&'a str),
    Resumes,
}

#[derive(Default)]
pub struct Leaders {
    last_read: RecordId,
    /// For each kind of component: the replica that holds the lease, and its last renewal.
    holders: BTreeMap<String, (String, RecordId)>,
    /// Until when a replica may write without the lease.
    excused: BTreeMap<String, Duration>,
    pub takeovers: u64,
    pub digest: u64,
    pub violations: Vec<String>,
}

impl Leaders {
    /// Checks the records that are new since the last call.
    pub fn read(&mut self, trace: &Trace) {
        let records = trace.since(self.last_read);
        if records.first().is_some_and(|first| first.id != self.last_read + 1) {
            let line = |record: &Record| {
                let Record { at, from, to, payload, .. } = record;
                format!("{at:?} {from} to {to}: {} {}", payload.kind(), payload.fields())
            };
            let samples: Vec<String> = records.iter().step_by(997).map(line).collect();
            self.report(format!("the trace overflowed in a hot loop: {}", samples.join("; ")));
        }
        for record in records {
            self.last_read = record.id;
            let at = record.at.as_nanos().to_le_bytes();
            let parts = [&at, record.from.as_bytes(), record.to.as_bytes(), record.payload.kind().as_bytes()];
            self.digest = parts.into_iter().fold(self.digest, digest);
            if let Some((replica, action)) = action(&record) {
                self.apply(record.at, replica, action);
            }
        }
    }

    fn apply(&mut self, at: Duration, replica: &str, action: Action<'_>) {
        let Some((kind @ ("controllerManager" | "scheduler"), _)) = replica.split_once('/') else { return };
        let holder = self.holders.get(kind);
        match action {
            // Responses can overtake each other. Successful requests cannot: each names the version of the one before.
            Action::Renews(request) if holder.is_some_and(|(_, last)| request < *last) => {}
            Action::Renews(request) => {
                let before = self.holders.insert(kind.to_owned(), (replica.to_owned(), request));
                if let Some((before, _)) = before.filter(|(before, _)| before != replica) {
                    self.takeovers += 1;
                    self.excuse(&before, at + AFTER_A_TAKEOVER);
                }
            }
            Action::Resumes => self.excuse(replica, at + AFTER_A_PAUSE),
            Action::Writes(target) => {
                let is_holder = holder.is_some_and(|(holder, _)| holder == replica);
                let is_excused = self.excused.get(replica).is_some_and(|until| at <= *until);
                if !is_holder && !is_excused {
                    self.report(format!("{at:?}: {replica} writes {target} without the lease"));
                }
            }
        }
    }

    fn report(&mut self, violation: String) {
        if self.violations.len() < VIOLATIONS_MAX {
            self.violations.push(violation);
        }
    }

    fn excuse(&mut self, replica: &str, until: Duration) {
        let excused = self.excused.entry(replica.to_owned()).or_default();
        *excused = until.max(*excused);
    }
}

fn action(record: &Record) -> Option<(&str, Action<'_>)> {
    // The election has its own user agent. Candidates write the lease and events about it.
    const ELECTION: &str = "leader-election";
    if let Some(request) = record.payload_as::<HttpRequest>() {
        let is_write = request.method != "GET" && &*request.user_agent != ELECTION;
        is_write.then(|| (&*record.from, Action::Writes(&request.target)))
    } else if let Some(response) = record.payload_as::<HttpResponse>() {
        let is_lease = &*response.user_agent == ELECTION && response.target.contains("/leases");
        let request = record.cause.filter(|_| is_lease && response.code < 300)?;
        Some((&record.to, Action::Renews(request)))
    } else {
        record.payload_as::<Resumed>().map(|_| (&*record.from, Action::Resumes))
    }
}

/// Applies actions of schedulers: the second, the replica's number, and the action.
#[track_caller]
fn check(actions: &[(u64, u8, Action<'_>)], expected: &[&str]) {
    let mut leaders = Leaders::default();
    for (second, replica, action) in actions {
        leaders.apply(Duration::from_secs(*second), &format!("scheduler/{replica}"), *action);
    }
    assert_eq!(leaders.violations, expected);
}

#[test]
fn a_replica_that_writes_without_the_lease_is_reported() {
    let (first, second, writes) =
        ((0, 0, Action::Renews(1)), (20, 1, Action::Renews(3)), Action::Writes("a pod"));
    check(&[first, (1, 0, writes), second, (21, 0, writes), (30, 1, writes)], &[]);
    check(&[first, (1, 1, writes)], &["1s: scheduler/1 writes a pod without the lease"]);
    check(&[first, second, (23, 0, writes)], &["23s: scheduler/0 writes a pod without the lease"]);
    check(&[first, second, (25, 0, Action::Renews(2)), (30, 1, writes)], &[]);
    let paused = [first, second, (40, 0, Action::Resumes), (52, 0, writes), (53, 0, writes)];
    check(&paused, &["53s: scheduler/0 writes a pod without the lease"]);
}
