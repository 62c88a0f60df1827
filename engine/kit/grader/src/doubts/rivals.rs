//! A student's submissions whose order is unknown. All are graded, and the instructor chooses if the grades differ.

use std::collections::BTreeMap;

use labkit_gradebook::Decisions;
use labkit_reports::report::{Doubt, Gains, Question, Reading, WrittenAnswer};
use labkit_text::Text;

use crate::class::{Rivals, StudentSubmission};
use crate::grade_result::GradeResult;

impl Rivals {
    /// Returns the question, unless it makes no difference. `results` are in the order of `all`.
    pub fn question(&self, counted: &GradeResult, results: &[&GradeResult]) -> Option<Question> {
        let is_alike = |other: &&GradeResult| {
            other.failure().is_none()
                && other.points() == counted.points()
                && written(other) == written(counted)
        };
        if results.iter().all(is_alike) {
            return None;
        }
        let mut readings = Vec::new();
        for (index, ((name, _), result)) in self.all.iter().zip(results).enumerate() {
            let gain = i64::from(result.points()) - i64::from(counted.points());
            let gains = Gains::from([(Doubt::TwoSubmissions.name(), gain)]);
            readings.push(Reading::new(&reading_id(index), Text::plain(name), counted.points(), gains));
        }
        let question = Question::new(Doubt::TwoSubmissions, Text::default(), readings);
        Some(Question { id: self.question_id.clone(), ..question })
    }
}

/// Makes the submission that the instructor has chosen the one whose report the student gets.
pub(crate) fn follow_decision(lab: &str, submitted: &mut StudentSubmission, decisions: &Decisions) {
    let Some(rivals) = &submitted.rivals else { return };
    let decision =
        decisions.about_id(lab, &submitted.student, Doubt::TwoSubmissions, rivals.question_id.clone());
    let chosen = rivals.all.iter().enumerate().find(|(index, _)| Some(reading_id(*index)) == decision);
    if let Some((_, (_, chosen))) = chosen {
        *submitted = submitted.with_files_of(chosen);
    }
}

fn reading_id(index: usize) -> String {
    (index + 1).to_string()
}

fn written(result: &GradeResult) -> Option<&BTreeMap<String, WrittenAnswer>> {
    let GradeResult::Report(replay) = result else { return None };
    Some(&replay.work.written).filter(|written| !written.is_empty())
}
