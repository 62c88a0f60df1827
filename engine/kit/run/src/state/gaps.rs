//! check or an object has tried to use.

use std::sync::Arc;

use labkit_cluster::{Cluster, Gap, Gaps, ObjectGap};
use labkit_reports::report::GapReport;
use labkit_text::Text;
use parking_lot::Mutex;

/// The most gaps of objects that a run keeps.
const OBJECT_GAPS_MAX: usize = 20;

/// The gaps that a run has encountered so far.
#[derive(Debug, Default)]
pub struct GapLog {
    /// Collects the gaps that checks and replayed steps encounter.
    pub of_work: Arc<Gaps>,
    /// The gaps in the cluster's objects: each one once, with the first object that had it.
    object_gaps: Mutex<Vec<ObjectGap>>,
}

impl GapLog {
    /// Records the gaps that the cluster's objects have now. Returns those that were not recorded before.
    pub fn read_objects(&self, cluster: &Cluster) -> Vec<ObjectGap> {
        let current = cluster.gaps();
        let mut known = self.object_gaps.lock();
        let first_new = known.len();
        for found in current {
            if known.len() < OBJECT_GAPS_MAX && known.iter().all(|earlier| earlier.gap != found.gap) {
                known.push(found);
            }
        }
        known[first_new..].to_vec()
    }

    /// Returns each recorded gap once, those of objects first.
    pub fn reports(&self) -> Vec<GapReport> {
        let object_gaps = self.object_gaps.lock();
        let mut reports = Vec::new();
        for found in object_gaps.iter() {
            reports.push(report_of(&found.gap, found.text()));
        }
        for gap in self.of_work.met() {
            if object_gaps.iter().all(|found| found.gap != gap) {
                reports.push(report_of(&gap, gap.text()));
            }
        }
        reports
    }
}

fn report_of(gap: &Gap, text: Text) -> GapReport {
    GapReport {
        text,
        hides_failure: gap.hides_failure(),
        is_offline: gap.is_offline(),
        is_stand_in: matches!(gap, Gap::StandIn(_)),
    }
}
