//! Checks the expressions of policies and webhooks before they are stored. Counterpart:
//! `k8s.io/apiserver/pkg/admission/plugin/cel/compile.go`.

use std::collections::BTreeMap;

use labkit_api::StatusCause;
use labkit_api::json::{list, text};
use labkit_expr::{CelType, Checker, Dialect};
use serde_json::Value;

use super::field;

/// The variables that an expression may use.
#[derive(Debug, Clone)]
pub struct Scope {
    pub dialect: Dialect,
    /// The type of `object` and `oldObject`.
    pub object: CelType,
    pub params: Option<CelType>,
    pub has_authorizer: bool,
    /// The type of `variables`, if the policy has any.
    pub variables: Option<CelType>,
}

impl Scope {
    /// The scope of match conditions. `spec` is that of their policy, or their webhook.
    pub fn of(spec: &Value) -> Scope {
        let params = spec.get("paramKind").map(|_| CelType::Dyn);
        Scope {
            dialect: Dialect::Common,
            object: CelType::Dyn,
            params,
            has_authorizer: true,
            variables: None,
        }
    }

    pub fn checker(&self) -> Checker {
        let mut checker = Checker::new(self.dialect)
            .with("object", self.object.clone())
            .with("oldObject", self.object.clone())
            .with("request", CelType::named("kubernetes.AdmissionRequest"))
            .with("namespaceObject", CelType::named("kubernetes.Namespace"));
        if let Some(params) = &self.params {
            checker = checker.with("params", params.clone());
        }
        if self.has_authorizer {
            checker = checker
                .with("authorizer", CelType::named("kubernetes.authorization.Authorizer"))
                .with("authorizer.requestResource", CelType::named("kubernetes.authorization.ResourceCheck"));
        }
        match &self.variables {
            Some(variables) => checker.with("variables", variables.clone()),
            None => checker,
        }
    }

    /// Adds the variables of a policy, each of which may use those before it. Returns the errors of their expressions.
    pub fn add_variables(&mut self, spec: &Value) -> Vec<StatusCause> {
        let (variables, mut errors) = (list(spec, "variables"), Vec::new());
        self.variables = variables.first().map(|_| CelType::object("kubernetes.variables", BTreeMap::new()));
        for (index, variable) in variables.iter().enumerate() {
            let (path, source) =
                (format!("spec.variables[{index}].expression"), text(variable, "expression"));
            let checked = self.checker().check(source).map(|checked| checked.result.of_policy_variable());
            let of = match checked {
                Ok(of) => of,
                Err(report) => {
                    errors.push(match source.trim() {
                        "" => field::required(path, "expression is not specified"),
                        _ => field::invalid(path, source, &format!("compilation failed: {report}")),
                    });
                    CelType::Dyn
                }
            };
            if let Some(variables) = &mut self.variables {
                variables.add_field(text(variable, "name"), of);
            }
        }
        errors
    }

    /// Refuses an expression that does not compile, or whose type is not one of `results`. The type `dyn` is refused, too.
    pub fn validate(&self, path: String, source: &str, results: &[&str]) -> Option<StatusCause> {
        let detail = match self.checker().check(source) {
            Err(report) => format!("compilation failed: {report}"),
            Ok(checked) => {
                let found = if checked.result == CelType::NULL {
                    "null_type".to_owned()
                } else {
                    checked.result.to_string()
                };
                match results {
                    _ if results.contains(&found.as_str()) => return None,
                    [only] => format!("must evaluate to {only} but got {found}"),
                    _ => format!("must evaluate to one of [{}] but got {found}", results.join(" ")),
                }
            }
        };
        Some(field::invalid(path, source, &detail))
    }
}
