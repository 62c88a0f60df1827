//! The last result of each `cel` check. Checks are evaluated after every change in the cluster, and most changes, such
//! as the renewal of a lease, do not affect their variables.

use std::collections::BTreeMap;

use parking_lot::Mutex;

use super::variables::{SharedVariables, Variables};
use crate::check_result::CheckResult;

/// Results with the variables that led to them, by the source of their expression.
#[derive(Debug, Default)]
pub struct CelResults(Mutex<BTreeMap<String, Evaluation>>);

#[derive(Debug)]
struct Evaluation {
    variables: SharedVariables,
    result: CheckResult,
}

impl CelResults {
    /// Returns the last result of an expression if its variables are unchanged. Otherwise calls `judge`.
    pub fn get_or_judge(
        &self,
        source: &str,
        variables: SharedVariables,
        judge: impl FnOnce(Variables) -> CheckResult,
    ) -> CheckResult {
        if let Some(last) = self.0.lock().get(source)
            && last.variables == variables
        {
            return last.result.clone();
        }
        let result = judge(variables.copied());
        self.0.lock().insert(source.to_owned(), Evaluation { variables, result: result.clone() });
        result
    }
}
