//! The result of evaluating a check once.

use std::sync::Arc;

use labkit_text::{Text, text};
use serde_json::Value;

use crate::secrets::Secrets;
use crate::words::sentences;

/// Result of evaluating a check once.
#[derive(Debug, Clone, PartialEq)]
pub struct CheckResult {
    /// Number of conditions that hold.
    pub held: u32,
    pub total: u32,
    pub expected: Text,
    pub actual: Text,
    /// The last error during the evaluation, such as a timeout of the API server.
    pub error: Option<Text>,
    /// Shared, because it can contain whole objects, and an unchanged result is returned many times.
    pub evidence: Arc<Value>,
}

impl CheckResult {
    pub fn holds(&self) -> bool {
        self.total > 0 && self.held == self.total
    }

    /// Result for a single condition.
    pub fn one(holds: bool, expected: impl Into<Text>, actual: impl Into<Text>) -> CheckResult {
        CheckResult {
            held: u32::from(holds),
            total: 1,
            expected: expected.into(),
            actual: actual.into(),
            error: None,
            evidence: Arc::default(),
        }
    }

    /// Result for a check that could not be evaluated.
    pub fn failed(expected: impl Into<Text>, error: impl Into<Text>) -> CheckResult {
        CheckResult {
            error: Some(error.into()),
            ..CheckResult::one(false, expected, text!("labkit could not check this"))
        }
    }

    /// Result for an outcome, from its first problem.
    pub fn of_outcome(problem: Result<Option<Text>, Text>) -> CheckResult {
        match problem {
            Ok(None) => CheckResult::one(true, "", text!("as expected")),
            Ok(Some(problem)) => CheckResult::one(false, "", problem),
            Err(error) => CheckResult::failed("", error),
        }
    }

    /// Combines several results. Only the failed conditions are described, if there are any.
    pub fn all(conditions: Vec<CheckResult>) -> CheckResult {
        let wrong: Vec<&CheckResult> = conditions.iter().filter(|condition| !condition.holds()).collect();
        let shown: Vec<&CheckResult> = if wrong.is_empty() { conditions.iter().collect() } else { wrong };
        CheckResult {
            held: conditions.iter().map(|condition| condition.held).sum(),
            total: conditions.iter().map(|condition| condition.total).sum(),
            expected: sentences(shown.iter().map(|condition| condition.expected.clone())),
            actual: sentences(shown.iter().map(|condition| condition.actual.clone())),
            error: conditions.iter().find_map(|condition| condition.error.clone()),
            evidence: Arc::default(),
        }
    }

    /// Removes the expected value and the evidence of the result, and masks the error that the cluster returned.
    pub fn without_secrets(self, secrets: &Secrets) -> CheckResult {
        if secrets.is_empty() {
            return self;
        }
        CheckResult {
            expected: text!("not shown, because it differs for each student"),
            actual: secrets.in_words(self.actual),
            error: self.error.map(|error| secrets.in_words(error.map(|error| secrets.found(error)))),
            evidence: Default::default(),
            ..self
        }
    }

    pub fn with_evidence(self, evidence: Value) -> CheckResult {
        CheckResult { evidence: evidence.into(), ..self }
    }
}
