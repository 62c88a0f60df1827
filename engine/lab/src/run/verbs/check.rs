//! The interface of checks.

use std::sync::Arc;

use futures::future::BoxFuture;
use serde_json::Value;

use super::validator::Validator;
use crate::run::state::Run;
use crate::text::Text;

/// Result of evaluating a check once.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct CheckResult {
    /// Number of conditions that hold.
    pub held: u32,
    pub total: u32,
    pub expected: Text,
    pub actual: Text,
    /// The last error during the evaluation, such as a timeout of the API server.
    pub error: Option<String>,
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
    pub fn failed(expected: impl Into<Text>, error: impl Into<String>) -> CheckResult {
        let error = error.into();
        CheckResult {
            error: Some(error),
            ..CheckResult::one(false, expected, Text::new("could not be evaluated", "확인할 수 없었습니다"))
        }
    }

    /// Combines several results. Only the failed conditions are described, if there are any.
    pub fn all(conditions: Vec<CheckResult>) -> CheckResult {
        let wrong: Vec<&CheckResult> = conditions.iter().filter(|condition| !condition.holds()).collect();
        let shown: Vec<&CheckResult> = if wrong.is_empty() { conditions.iter().collect() } else { wrong };
        CheckResult {
            held: conditions.iter().map(|condition| condition.held).sum(),
            total: conditions.iter().map(|condition| condition.total).sum(),
            expected: Text::joined(shown.iter().map(|condition| &condition.expected), "; "),
            actual: Text::joined(shown.iter().map(|condition| &condition.actual), "; "),
            error: conditions.iter().find_map(|condition| condition.error.clone()),
            evidence: Arc::default(),
        }
    }

    pub fn with_evidence(self, evidence: Value) -> CheckResult {
        CheckResult { evidence: evidence.into(), ..self }
    }
}

/// A kind of check, such as `count`.
pub(crate) trait CheckVerb: Send + Sync {
    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult>;

    /// Returns a more detailed `actual` for a result that fails the check. It is computed only for a report, whereas
    /// `evaluate` runs after every change in the cluster.
    fn explain(&self, _result: &CheckResult) -> Option<Text> {
        None
    }

    /// Reports mistakes in the check that the JSON schema cannot detect. `at` is the JSON pointer of the verb's value.
    fn validate(&self, _at: &str, _validator: &mut Validator<'_>) {}
}
