//! The objects that a lab's solution leaves in the cluster. `comparison` compares a student's objects with them.

mod comparison;

use labkit_api::json::Json;
use labkit_course::LabFolder;
use labkit_notation::template::plain_text;
use labkit_notation::written::written;
use labkit_replay::{Grading, Keep, Observation, for_verdicts};
use labkit_reports::report::Difference;
use serde_json::Value;

use comparison::compare;

/// Maximum number of differences for one student.
const DIFFERENCES_MAX: usize = 40;

/// The objects of a lab's solution, to compare those of students with.
pub struct SolutionObjects {
    objects: Vec<Value>,
    /// The values of the variants that the solution has run with.
    variants: Vec<String>,
}

impl SolutionObjects {
    /// Replays the solution. Returns `None` if the lab has none that earns full marks, or if its work is a program.
    pub fn of(lab: &LabFolder) -> Option<SolutionObjects> {
        if lab.solution.steps.is_empty() || !lab.lab.cluster.programs.is_empty() {
            return None;
        }
        let graded = Grading::of(lab, &lab.solution, &for_verdicts("solution", 1)).run(Keep::Observation);
        let objects = written_objects(&graded.observation);
        if !graded.report.passed() || objects.is_empty() {
            return None;
        }
        let variants = graded.report.tables.variants.entries();
        Some(SolutionObjects {
            objects,
            variants: variants.iter().map(|(_, value)| plain_text(value)).collect(),
        })
    }

    /// Lists how the objects that a student's run has left differ from the solution's.
    pub fn differences(&self, student: &Observation) -> Vec<Difference> {
        let objects = written_objects(student);
        // Without etcd, the objects are unknown.
        if objects.is_empty() {
            return Vec::new();
        }
        let mut differences = compare(&objects, &self.objects, &self.variants);
        differences.truncate(DIFFERENCES_MAX);
        differences
    }
}

/// Returns the objects of a run as a user would write them. Helm's record of a release is left out, because it
/// differs in every run.
fn written_objects(observation: &Observation) -> Vec<Value> {
    let objects = observation.objects();
    objects.iter().filter(|object| object["type"] != "helm.sh/release.v1").filter_map(written).collect()
}
