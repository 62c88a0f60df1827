//! Converts the submissions of earlier releases.

use labkit_steps::Step;

use super::V1_ALPHA_1;
use crate::lab::Lab;
use crate::submission::Submission;

/// The prefixes of the mutants and probes that only earlier releases have.
const RETIRED: [&str; 8] =
    ["client.", "labels.", "names.", "order.", "outage.", "pinned.", "replicas.", "value."];

/// Converts a submission that is valid for this lab.
pub(in crate::load) fn convert_submission(mut submission: Submission, lab: &Lab) -> Submission {
    if let Some(played) = &mut submission.played {
        played.edition = played.edition.with_marks(&mut played.winners);
    }
    for equivalent in &mut submission.equivalent {
        equivalent.mutants.retain(|name| !is_retired(name, lab));
    }
    submission
}

impl Submission {
    /// Formats the submission with its earlier header, because a gradebook knows the work by the digest of that text.
    pub fn to_unconverted_yaml(&self) -> String {
        self.to_yaml().replacen("labkit.dev/v1", V1_ALPHA_1, 1)
    }

    /// Whether this is for the version of the lab that ran the steps of `submission.earlier` itself. The replay adds them,
    /// because they depend on the student's variants.
    pub fn is_for_earlier_version_of(&self, lab: &Lab) -> bool {
        let own_faults = fault_ids(&self.steps);
        let needs = |fault: &&str| {
            !own_faults.contains(fault) && self.steps.iter().any(|step| step.reads("faults", fault))
        };
        // Only `labkit submit` writes `observed`.
        self.played.is_none()
            && (!self.observed.is_empty() || fault_ids(&lab.submission.earlier).iter().any(needs))
    }
}

fn fault_ids(steps: &[Step]) -> Vec<&str> {
    steps.iter().filter_map(|step| Some(step.fault.as_ref()?.id.as_str())).collect()
}

fn is_retired(name: &str, lab: &Lab) -> bool {
    // The mutants of objects had names such as `deployment/web.image`. Today, such a name is a check, or has the key of a
    // label after the number of a step.
    let is_of_object = name.split_once('/').is_some_and(|(task, _)| lab.task(task).is_none());
    (is_of_object && !name.starts_with("step-")) || RETIRED.iter().any(|start| name.starts_with(start))
}
