//! Grades edits in few runs. The edits of an object that are probably free share one run, and a batch that loses points is
//! split until the edits that cause the loss are alone.

use std::collections::BTreeMap;

use labkit_replay::Forks;
use serde_json::Value;

use super::baseline::Baseline;
use super::edits::Edit;
use super::validation::is_valid_edit;
use crate::effect::Change;

/// Maximum number of runs for one task.
const RUNS_MAX: usize = 80;

/// Halving a batch of this size would save no runs over grading each edit.
const SMALL_BATCH: usize = 5;

/// Edits of one object, with the same weight.
type Batch = Vec<Edit>;

#[derive(Debug, Default)]
pub(super) struct SearchResult {
    pub free: Vec<Edit>,
    /// Number of edits that are known to be free, or to cost points.
    pub graded: u64,
    /// Number of edits that were waiting when the runs were used up.
    pub untried: usize,
}

/// Grades edits, and the edits below those that cost points, until none is left or the runs are used up.
pub(super) fn run(baseline: &Baseline<'_>, edits: Vec<Edit>, forks: Forks<'_>) -> SearchResult {
    let mut result = SearchResult::default();
    let mut waiting = batches(edits);
    let mut runs_left = RUNS_MAX;
    // The most telling edits go first, in case the runs do not suffice.
    while let Some(weight) = waiting.iter().map(|batch| batch[0].weight).min()
        && runs_left > 0
    {
        let round: Vec<Batch> =
            waiting.extract_if(.., |batch| batch[0].weight == weight).take(runs_left).collect();
        runs_left -= round.len();
        let verdicts = baseline.subject.map(forks, &round, |batch| is_free(baseline, batch));
        let mut next = Vec::new();
        for (mut batch, is_free) in round.into_iter().zip(verdicts) {
            if is_free {
                result.graded += batch.len() as u64;
                result.free.extend(batch);
            } else if batch.len() == 1 {
                result.graded += 1;
                next.append(&mut batch[0].otherwise);
            } else {
                let size = if batch.len() <= SMALL_BATCH { 1 } else { batch.len().div_ceil(2) };
                waiting.extend(batch.chunks(size).map(<[Edit]>::to_vec));
            }
        }
        waiting.extend(batches(next));
    }
    result.untried = waiting.iter().map(Vec::len).sum();
    result
}

/// Groups the edits that can share a run. One that will probably cost points gets a batch of its own.
fn batches(edits: Vec<Edit>) -> Vec<Batch> {
    let mut alone = Vec::new();
    let mut shared: BTreeMap<_, Batch> = BTreeMap::new();
    for edit in edits {
        if edit.is_suspect {
            alone.push(vec![edit]);
        } else {
            shared.entry((edit.change, edit.weight)).or_default().push(edit);
        }
    }
    shared.into_values().chain(alone).collect()
}

/// Grades a batch, and returns whether the task keeps its points.
fn is_free(baseline: &Baseline<'_>, batch: &[Edit]) -> bool {
    let change = baseline.change(batch[0].change);
    if batch[0].place.is_empty() {
        return baseline.accepts(change, None);
    }
    let manifest = edited(change, batch);
    is_valid_edit(change, &manifest) && baseline.accepts(change, Some(&manifest))
}

fn edited(change: &Change, batch: &[Edit]) -> Value {
    let mut edits: Vec<&Edit> = batch.iter().collect();
    edits.sort_by_key(|edit| &edit.place);
    let mut manifest = change.after.clone();
    // From the end, so that removing an item does not move the places of the other edits.
    for edit in edits.into_iter().rev() {
        edit.place.set(&mut manifest, &edit.value);
    }
    manifest
}
