//! The result of a practice exam.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;

use crate::exam::Question;

/// The result of a practice exam.
#[derive(Debug, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ExamScore {
    pub percent: u32,
    pub pass_percent: u32,
    pub passed: bool,
    /// Only the domains that have questions.
    pub domains: Vec<DomainScore>,
}

#[derive(Debug, PartialEq, Serialize, JsonSchema)]
pub struct DomainScore {
    /// An index of the exam's domains.
    pub domain: usize,
    pub percent: u32,
}

impl ExamScore {
    pub fn of(questions: &[Question], pass_percent: u32) -> ExamScore {
        let percent = mean_percent(questions);
        let domains: BTreeSet<_> = questions.iter().map(|question| question.domain).collect();
        let domains = domains.into_iter().map(|domain| DomainScore {
            domain,
            percent: mean_percent(questions.iter().filter(|question| question.domain == domain)),
        });
        ExamScore { percent, pass_percent, passed: percent >= pass_percent, domains: domains.collect() }
    }
}

/// Returns the mean score. Every question has the same weight, because the domains' weights decided how many were drawn.
pub fn mean_percent<'a>(questions: impl IntoIterator<Item = &'a Question>) -> u32 {
    let percents: Vec<_> = questions.into_iter().map(percent).collect();
    percents.iter().sum::<u32>() / percents.len().max(1) as u32
}

fn percent(question: &Question) -> u32 {
    question.score.map_or(0, |score| 100 * score.points / score.points_max.max(1))
}
