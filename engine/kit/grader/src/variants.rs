//! Chooses the variants that a submission is graded with.
//!
//! Work is graded with the variants that it was made with, so a missing or mistyped ID costs nothing. The variants of
//! the student's own ID apply instead to a classmate's work, in an exam, and if the policy requires them.
//!
//! Invariant: if the work was not made with the variants of one of the student's IDs, its report has a warning.

use std::collections::BTreeSet;
use std::sync::Arc;

use labkit_course::variants::{starting_seed, student_seed};
use labkit_course::{LabFolder, Submission};
use labkit_replay::GradeOptions;
use labkit_reports::report::Report;
use labkit_submissions::roster::is_same_alias;
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

/// What a submission says about its variants.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Claim {
    student: Option<String>,
    pub seed: u64,
    is_exam: bool,
}

/// What the instructor knows about the owner of a submission.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Assignment {
    /// The student's IDs, at least one. The first one selects the assigned variants.
    pub aliases: Vec<String>,
    /// The IDs of everybody in the class.
    pub class_ids: Arc<BTreeSet<String>>,
    /// Whether the policy requires the assigned variants.
    pub is_required: bool,
}

impl Claim {
    /// Returns `None` if the lab has no variants, or the submission does not describe a live run.
    pub fn of(lab: &LabFolder, submission: &Submission) -> Option<Claim> {
        if lab.lab.variants.is_empty() {
            return None;
        }
        let played = submission.played.as_ref()?;
        let seed = played.seed(lab.name());
        let is_exam = played.exam.is_some();
        Some(Claim { student: played.student.clone(), seed, is_exam })
    }
}

impl Assignment {
    /// Grades a student's submission with the variants that apply. `replay` gets `options` with the chosen seed and
    /// student, and returns the report with whatever else the caller needs from that replay.
    pub fn grade<T>(
        &self,
        lab: &LabFolder,
        submission: &Submission,
        options: GradeOptions,
        replay: impl Fn(&GradeOptions) -> (Report, T),
    ) -> (Report, T) {
        let id = &self.aliases[0];
        let entered = submission.played.as_ref().and_then(|played| played.student.as_ref());
        let student = entered.filter(|entered| self.own_id(entered).is_some()).unwrap_or(id);
        let (seed, warning) = match Claim::of(lab, submission) {
            Some(claim) => self.choose(lab.name(), &claim),
            None => (student_seed(lab.name(), id), None),
        };
        let options = GradeOptions { seed, student: Some(student.clone()), ..options };
        let (mut report, by_product) = replay(&options);
        report.warnings.extend(warning);
        if !self.is_required && report.points < report.points_max && has_unknown_variants(lab, submission) {
            let (mut other, by_product) =
                replay(&GradeOptions { seed: starting_seed(lab.name(), None), ..options });
            if other.points > report.points {
                other.warnings.push(graded_as_made(id));
                return (other, by_product);
            }
        }
        (report, by_product)
    }

    /// Returns the seed to grade with, and the warning for the report.
    pub(crate) fn choose(&self, lab: &str, claim: &Claim) -> (u64, Option<Text>) {
        let has_claimed_seed = |id: &str| student_seed(lab, id) == claim.seed;
        if self.aliases.iter().any(|alias| has_claimed_seed(alias)) {
            return (claim.seed, None);
        }
        let entered = claim.student.as_deref();
        if let Some(spelling) = entered.filter(|entered| has_claimed_seed(entered))
            && let Some(id) = self.own_id(spelling)
        {
            let warning =
                text!("graded with the variants of `{spelling}`, which is another spelling of `{id}`");
            return (claim.seed, Some(warning));
        }
        let id = &self.aliases[0];
        let foreign_id = entered.filter(|entered| self.own_id(entered).is_none());
        let classmate = self.class_ids.iter().find(|other| {
            has_claimed_seed(other) || foreign_id.is_some_and(|entered| is_same_alias(other, entered))
        });
        let warning = match classmate {
            Some(other) => text!(
                "graded with the variants of `{id}`, because the work was done as `{other}`, who is another student"
            ),
            None if claim.is_exam || self.is_required => text!(
                "graded with the variants of `{id}`, as the exam or the policy requires, but the work was done with others"
            ),
            None => return (claim.seed, Some(graded_as_made(id))),
        };
        (student_seed(lab, id), Some(warning))
    }

    /// Returns the student's ID of which `entered` is a spelling.
    fn own_id(&self, entered: &str) -> Option<&String> {
        self.aliases.iter().find(|alias| is_same_alias(alias, entered))
    }
}

fn graded_as_made(id: &str) -> Text {
    text!("graded with the variants that the work was done with, which are not those of `{id}`")
}

/// Whether the submission may come from the first release, which recorded the task of each step, but no `played`. Its
/// lab had either the student's variants or the default ones.
fn has_unknown_variants(lab: &LabFolder, submission: &Submission) -> bool {
    let is_recorded = submission.steps.iter().all(|step| step.task.is_some());
    submission.played.is_none() && is_recorded && !lab.lab.variants.is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;

    const OWN: Option<&str> = Some("1001");

    fn claim(started_as: Option<&str>, submitted_as: Option<&str>) -> Claim {
        Claim {
            student: submitted_as.map(str::to_owned),
            seed: starting_seed("lab", started_as),
            is_exam: false,
        }
    }

    /// Checks whose variants a submission of the student 1001 is graded with, and a part of the warning.
    #[track_caller]
    fn check(claim: Claim, is_required: bool, graded_as: Option<&str>, expected: Option<&str>) {
        let ids = ["1001", "ara", "1002", "bomi"].map(str::to_owned);
        let assignment =
            Assignment { aliases: ids[..2].to_vec(), class_ids: Arc::new(ids.clone().into()), is_required };
        let (seed, warning) = assignment.choose("lab", &claim);
        assert_eq!(seed, starting_seed("lab", graded_as));
        assert_eq!(warning.is_some(), expected.is_some(), "{warning:?}");
        assert!(warning.unwrap_or_default().en.contains(expected.unwrap_or_default()));
    }

    #[test]
    fn each_of_the_students_ids_counts_and_another_spelling_is_reported() {
        for is_required in [false, true] {
            check(claim(OWN, OWN), is_required, OWN, None);
            check(claim(Some("ara"), OWN), is_required, Some("ara"), None);
            let zeros = Some("001001");
            check(claim(zeros, zeros), is_required, zeros, Some("`001001`, which is another spelling"));
        }
    }

    #[test]
    fn a_missing_or_mistyped_id_costs_nothing_unless_the_assigned_variants_are_required() {
        let typo = Some("1OO1");
        for (started_as, submitted_as) in [(None, None), (None, OWN), (typo, typo), (typo, OWN)] {
            let claim = claim(started_as, submitted_as);
            check(claim.clone(), false, started_as, Some("not those of `1001`"));
            check(claim.clone(), true, OWN, Some("requires"));
            check(Claim { is_exam: true, ..claim }, false, OWN, Some("requires"));
        }
    }

    #[test]
    fn a_classmates_work_is_graded_with_the_assigned_variants() {
        check(claim(Some("1002"), Some("1002")), false, OWN, Some("as `1002`"));
        check(claim(Some("BOMI"), Some("BOMI")), false, OWN, Some("as `bomi`"));
        check(claim(Some("1002"), OWN), false, OWN, Some("as `1002`"));
        check(claim(None, Some("1002")), false, OWN, Some("as `1002`"));
    }
}
