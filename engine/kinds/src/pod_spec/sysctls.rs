//! Validation of `securityContext.sysctls`. Counterpart: `validateSysctls`.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use labkit_api::StatusCause;
use regex::Regex;
use serde_json::Value;

use crate::json::{list, text};
use crate::validation::field;

const LENGTH_MAX: usize = 253;
const PATTERN: &str = "^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$";
static NAME: LazyLock<Regex> = LazyLock::new(|| Regex::new(PATTERN).expect("the pattern is valid"));

pub(super) fn validate(spec: &Value, path: &str) -> Vec<StatusCause> {
    let Some(context) = spec.get("securityContext") else { return Vec::new() };
    let (mut errors, mut names) = (Vec::new(), BTreeSet::new());
    for (index, sysctl) in list(context, "sysctls").iter().enumerate() {
        let (name, path) = (text(sysctl, "name"), format!("{path}.securityContext.sysctls[{index}].name"));
        if name.is_empty() {
            errors.push(field::required(path.clone(), ""));
        } else if name.len() > LENGTH_MAX || !NAME.is_match(name) {
            let detail = format!("must have at most {LENGTH_MAX} characters and match regex {PATTERN}");
            errors.push(field::invalid(path.clone(), name, &detail));
        } else if !names.insert(name) {
            errors.push(field::duplicate(path.clone(), name));
        }
        let is_of_network = name.replace('/', ".").starts_with("net.");
        if is_of_network && spec.get("hostNetwork") == Some(&Value::Bool(true)) {
            errors.push(field::invalid(path, name, "may not be specified when 'hostNetwork' is true"));
        }
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn names_have_the_form_of_kernel_parameters() {
        let sysctls = ["foo-", "kernel.shmmax", "net/ipv4/tcp_syncookies", "bar..", "kernel.shmmax"];
        let sysctls: Vec<Value> = sysctls.iter().map(|name| json!({"name": name, "value": "1"})).collect();
        let errors = validate(&json!({"securityContext": {"sysctls": sysctls}}), "spec");
        let fields: Vec<&str> = errors.iter().map(|error| error.field.as_str()).collect();
        let expected = [0, 3, 4].map(|index| format!("spec.securityContext.sysctls[{index}].name"));
        assert_eq!(fields, expected);
    }
}
