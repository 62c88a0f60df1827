//! The result of evaluating a check once.

use std::sync::Arc;

use labkit_reports::finding::Finding;
use labkit_reports::report::Unconfirmed;
use labkit_text::{Text, text};
use serde_json::Value;

/// Result of evaluating a check once.
#[derive(Debug, Clone, PartialEq)]
pub struct CheckResult {
    /// Number of conditions that hold.
    pub held: u32,
    pub total: u32,
    /// It may be empty if all conditions hold.
    pub finding: Finding,
    /// The last error during the evaluation, such as a timeout of the API server.
    pub error: Option<Text>,
    /// Shared, because it can contain whole objects, and an unchanged result is returned many times.
    pub evidence: Arc<Value>,
    pub unconfirmed: Option<Unconfirmed>,
}

impl CheckResult {
    pub fn holds(&self) -> bool {
        self.total > 0 && self.held == self.total
    }

    /// Result for a single condition.
    pub fn one(holds: bool, finding: Finding) -> CheckResult {
        CheckResult {
            held: u32::from(holds),
            total: 1,
            finding,
            error: None,
            evidence: Arc::default(),
            unconfirmed: None,
        }
    }

    /// Result for a single condition that holds.
    pub fn met(finding: Finding) -> CheckResult {
        CheckResult::one(true, finding)
    }

    /// Result for a single condition that does not hold.
    pub fn unmet(finding: Finding) -> CheckResult {
        CheckResult::one(false, finding)
    }

    pub fn passed() -> CheckResult {
        CheckResult::met(Finding::default())
    }

    /// Result for a check that could not be evaluated.
    pub fn failed(error: impl Into<Text>) -> CheckResult {
        let finding = Finding::of_note(text!("labkit could not check this"));
        CheckResult { error: Some(error.into()), ..CheckResult::unmet(finding) }
    }

    /// Result for an outcome, from its problem.
    pub fn of_outcome(problem: Result<Option<Finding>, Text>) -> CheckResult {
        match problem {
            Ok(None) => CheckResult::passed(),
            Ok(Some(problem)) => CheckResult::unmet(problem),
            Err(error) => CheckResult::failed(error),
        }
    }

    /// Combines several results. Only the failed conditions are described, if there are any.
    pub fn all(conditions: Vec<CheckResult>) -> CheckResult {
        let all_hold = conditions.iter().all(CheckResult::holds);
        let shown = conditions.iter().filter(|condition| all_hold || !condition.holds());
        CheckResult {
            held: conditions.iter().map(|condition| condition.held).sum(),
            total: conditions.iter().map(|condition| condition.total).sum(),
            finding: shown.map(|condition| condition.finding.clone()).fold(Finding::default(), Finding::and),
            error: conditions.iter().find_map(|condition| condition.error.clone()),
            evidence: Arc::default(),
            unconfirmed: None,
        }
    }

    pub fn with_evidence(self, evidence: Value) -> CheckResult {
        CheckResult { evidence: evidence.into(), ..self }
    }
}
