//! Selects the messages for the timeline of a report. Heartbeats are left out. For a load generator, only the writes
//! near faults and the first ones are included.

use std::collections::{BTreeMap, BTreeSet};

use labkit_cluster::TimelineEntry;
use labkit_cluster::etcd::records::is_commit_update;
use labkit_cluster::timeline::timeline_of;
use labkit_notation::duration::millis;
use labkit_sim::{Record, RecordId};

use super::types::{FaultReport, Report, TimelineGap};
use crate::clients::GRADER;

/// Maximum number of messages in a report.
const MESSAGES_MAX: usize = 1500;
/// Maximum number of messages that are kept because they are close to a fault, a step or the result of a check.
const NEAR_CUES_MAX: usize = 900;
/// Number of writes that are kept from the start of a load.
const FIRST_WRITES: usize = 2;
/// Load writes are kept if they were sent within this time before or after a fault.
const NEAR_FAULT_MS: u64 = 15;
/// Maximum number of unanswered writes to keep.
const UNANSWERED_MAX: usize = 12;

/// A write of a load generator, with the time of its response.
struct LoadWrite {
    root: RecordId,
    sent_ms: u64,
    answered_ms: Option<u64>,
}

/// Selects the messages for a report. Also returns the gaps between them.
pub fn timeline_excerpt(
    records: &[Record],
    loads: &BTreeSet<String>,
    report: &Report,
) -> (Vec<TimelineEntry>, Vec<TimelineGap>) {
    let faults = report.faults.iter().flat_map(|fault| [Some(fault.at_ms), fault.healed_ms]);
    let checks = report.checks().map(|(_, check)| check.at_ms);
    let steps = report.steps.iter().map(|step| step.at_ms);
    let mut cues: Vec<u64> = faults.flatten().chain(checks).chain(steps).collect();
    cues.sort_unstable();
    cues.dedup();
    let (kept, gaps) = shortened(relevant_records(records, loads, &report.faults), &cues, MESSAGES_MAX);
    (timeline_of(kept), gaps)
}

/// Keeps at most `messages_max` messages: first those near the times in `cues`, then one third of the rest from the
/// start and two thirds from the end.
fn shortened<'a>(
    records: Vec<&'a Record>,
    cues: &[u64],
    messages_max: usize,
) -> (Vec<&'a Record>, Vec<TimelineGap>) {
    if records.len() <= messages_max {
        return (records, Vec::new());
    }
    let keep = choose_messages(&records, cues, messages_max);
    let mut kept = Vec::with_capacity(messages_max);
    let mut gaps = Vec::new();
    let mut last_kept = 0;
    for (record, keep) in records.into_iter().zip(keep) {
        if keep {
            last_kept = record.id;
            kept.push(record);
        } else {
            TimelineGap::add_message(&mut gaps, last_kept, millis(record.at));
        }
    }
    (kept, gaps)
}

/// Returns for each record whether it is kept.
fn choose_messages(records: &[&Record], cues: &[u64], messages_max: usize) -> Vec<bool> {
    let mut keep = vec![false; records.len()];
    let messages_per_cue = messages_max * NEAR_CUES_MAX / MESSAGES_MAX / cues.len().max(1);
    for cue in cues {
        let at = records.partition_point(|record| millis(record.at) < *cue);
        // Keep one quarter before the event and three quarters after it.
        let before = messages_per_cue / 4;
        let end = (at + messages_per_cue - before).min(records.len());
        keep[at.saturating_sub(before)..end].fill(true);
    }
    let mut room = messages_max.saturating_sub(keep.iter().filter(|keep| **keep).count());
    let head = room / 3;
    for keep in keep.iter_mut().filter(|keep| !**keep).take(head) {
        *keep = true;
        room -= 1;
    }
    for keep in keep.iter_mut().rev().filter(|keep| !**keep).take(room) {
        *keep = true;
    }
    keep
}

/// Returns the relevant messages, without a limit on their number. Other messages are not rendered.
pub(crate) fn relevant_messages(
    records: &[Record],
    loads: &BTreeSet<String>,
    faults: &[FaultReport],
) -> Vec<TimelineEntry> {
    timeline_of(relevant_records(records, loads, faults))
}

/// Leaves out heartbeats with their effects, the grader's requests, and most load writes.
fn relevant_records<'a>(
    records: &'a [Record],
    loads: &BTreeSet<String>,
    faults: &[FaultReport],
) -> Vec<&'a Record> {
    let mut origins = Origins::default();
    for record in records {
        origins.add(record, loads);
    }
    let selected = selected_writes(&origins.writes, faults);
    // Sorted, because the records are.
    let mut hidden: Vec<RecordId> = Vec::new();
    let mut relevant = Vec::new();
    for record in records {
        if let Some(root) = origins.roots.get(&record.id) {
            if selected.contains(root) {
                relevant.push(record);
            }
            continue;
        }
        let has_hidden_cause = record
            .cause
            .is_some_and(|cause| hidden.last() == Some(&cause) || hidden.binary_search(&cause).is_ok());
        if has_hidden_cause || record.payload.is_routine() || is_commit_update(record) {
            hidden.push(record.id);
        } else if !origins.of_grader.contains(&record.id) {
            relevant.push(record);
        }
    }
    relevant
}

/// Finds the records that load writes or the grader have caused.
#[derive(Default)]
struct Origins {
    /// For each record that a load write caused, the record of that write.
    roots: BTreeMap<RecordId, RecordId>,
    writes: Vec<LoadWrite>,
    of_grader: BTreeSet<RecordId>,
}

impl Origins {
    fn add(&mut self, record: &Record, loads: &BTreeSet<String>) {
        let at_ms = millis(record.at);
        if let Some(root) = record.cause.and_then(|cause| self.roots.get(&cause).copied()) {
            self.roots.insert(record.id, root);
            if loads.contains(&*record.to)
                && record.payload.fields().get("error").is_none()
                && let Ok(index) = self.writes.binary_search_by_key(&root, |write| write.root)
            {
                self.writes[index].answered_ms = Some(at_ms);
            }
        } else if loads.contains(&*record.from) {
            self.roots.insert(record.id, record.id);
            self.writes.push(LoadWrite { root: record.id, sent_ms: at_ms, answered_ms: None });
        } else if &*record.from == GRADER
            || &*record.to == GRADER
            || record.cause.is_some_and(|cause| self.of_grader.contains(&cause))
        {
            self.of_grader.insert(record.id);
        }
    }
}

/// Selects the load writes for the timeline: the first ones, those near a fault, unanswered ones, and the first
/// successful one after each fault.
fn selected_writes(writes: &[LoadWrite], faults: &[FaultReport]) -> BTreeSet<RecordId> {
    let fault_times: Vec<u64> =
        faults.iter().filter(|fault| fault.error.is_none()).map(|fault| fault.at_ms).collect();
    let first = writes.iter().take(FIRST_WRITES);
    let unanswered = writes.iter().filter(|write| write.answered_ms.is_none()).take(UNANSWERED_MAX);
    let mut selected: BTreeSet<RecordId> = first.chain(unanswered).map(|write| write.root).collect();
    for fault_ms in fault_times {
        let near = writes.iter().filter(|write| write.sent_ms.abs_diff(fault_ms) <= NEAR_FAULT_MS);
        let recovered = writes.iter().find(|write| write.answered_ms > Some(fault_ms + NEAR_FAULT_MS));
        selected.extend(near.chain(recovered).map(|write| write.root));
    }
    selected
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug)]
    struct Ping;

    impl labkit_sim::Payload for Ping {
        fn kind(&self) -> &str {
            "Ping"
        }

        fn fields(&self) -> serde_json::Value {
            serde_json::Value::Null
        }
    }

    /// Returns records that are 10 ms apart.
    fn records(count: u64) -> Vec<Record> {
        let record = |id| Record {
            id,
            at: std::time::Duration::from_millis(id * 10),
            from: "a".into(),
            to: "b".into(),
            cause: None,
            payload: std::sync::Arc::new(Ping),
        };
        (1..=count).map(record).collect()
    }

    #[test]
    fn a_long_timeline_keeps_its_start_its_end_and_messages_near_cues() {
        let records = records(10_000);
        let (kept, gaps) = shortened(records.iter().collect(), &[40_000, 70_000], 300);
        let has = |id: u64| kept.iter().any(|record| record.id == id);
        assert_eq!(kept.len(), 300);
        assert!(has(1) && has(10_000) && has(3_999) && has(4_000) && has(4_060) && has(7_000) && !has(2_000));
        assert_eq!(gaps.iter().map(|gap| gap.count).sum::<usize>() + kept.len(), 10_000);
        assert!(gaps.iter().all(|gap| has(gap.after) && gap.from_ms <= gap.to_ms));
        assert_eq!(gaps.len(), 3);
        let (all, none) = shortened(records[..300].iter().collect(), &[40], 300);
        assert_eq!((all.len(), none.len()), (300, 0));
    }

    #[test]
    fn many_cues_do_not_exceed_the_limit() {
        let cues: Vec<u64> = (0..5000).collect();
        assert_eq!(shortened(records(4000).iter().collect(), &cues, 100).0.len(), 100);
    }
}
