//! The last result of each `cel` check. Checks are evaluated after every change in the cluster, and most changes, such
//! as the renewal of a lease, do not affect their variables.

use std::collections::BTreeMap;

use parking_lot::Mutex;

use super::variables::{SharedVariables, Variables};
use crate::check_result::CheckResult;
use crate::secrets::Secrets;

/// Results with the variables that led to them, by the source of their expression and the values masked in them.
#[derive(Debug, Default)]
pub struct CelResults(Mutex<BTreeMap<(String, Secrets), (SharedVariables, CheckResult)>>);

impl CelResults {
    /// Returns the last result of an expression if its variables are unchanged. Otherwise calls `judge`.
    pub fn get_or_judge(
        &self,
        (source, secrets): (&str, &Secrets),
        variables: SharedVariables,
        judge: impl FnOnce(Variables) -> CheckResult,
    ) -> CheckResult {
        let key = (source.to_owned(), secrets.clone());
        if let Some((_, result)) = self.0.lock().get(&key).filter(|(before, _)| *before == variables) {
            return result.clone();
        }
        let result = judge(variables.copied());
        self.0.lock().insert(key, (variables, result.clone()));
        result
    }
}
