//! The gaps that a run has met: those of its steps and checks, and those of the cluster's objects.

use std::sync::Arc;

use labkit_cluster::{Cluster, Gap, Gaps, ObjectGap};
use labkit_reports::report::GapReport;
use labkit_text::Text;
use parking_lot::Mutex;

/// The most gaps of objects that a run keeps.
const OBJECT_GAPS_MAX: usize = 20;

#[derive(Debug, Default)]
pub struct MetGaps {
    /// Collects for the steps of a replay, and for checks.
    pub of_work: Arc<Gaps>,
    /// Each gap once, with the first object that had it.
    of_objects: Mutex<Vec<ObjectGap>>,
}

impl MetGaps {
    /// Notes the gaps that the objects have now. Returns the new ones.
    pub fn read_objects(&self, cluster: &Cluster) -> Vec<ObjectGap> {
        let current = cluster.gaps();
        let mut known = self.of_objects.lock();
        let first_new = known.len();
        for found in current {
            if known.len() < OBJECT_GAPS_MAX && known.iter().all(|earlier| earlier.gap != found.gap) {
                known.push(found);
            }
        }
        known[first_new..].to_vec()
    }

    pub fn reports(&self) -> Vec<GapReport> {
        let of_objects = self.of_objects.lock();
        let mut reports = Vec::new();
        for found in of_objects.iter() {
            reports.push(report_of(&found.gap, found.text()));
        }
        for gap in self.of_work.met() {
            if of_objects.iter().all(|found| found.gap != gap) {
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
