//! Questions to the authorizer: `authorizer.group('apps').resource('deployments').check('get').allowed()`.
//! Counterpart: `authz.go` in Kubernetes' library. The caller of the evaluation answers them.

use std::sync::Arc;

use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain};

use crate::failure::Failure;
use crate::value::Value;

/// May a user do this?
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Question {
    /// Namespace and name of the service account that is asked about. Without it, the user of the request is.
    pub service_account: Option<(String, String)>,
    pub verb: String,
    /// Path of a non-resource request; the other fields are empty then.
    pub path: Option<String>,
    pub group: String,
    pub resource: String,
    pub subresource: String,
    pub namespace: String,
    pub name: String,
    pub field_selector: String,
    pub label_selector: String,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Answer {
    pub is_allowed: bool,
    pub reason: String,
    pub error: Option<String>,
}

/// What a question has so far.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    Authorizer,
    Path,
    Group,
    Resource,
}

impl Stage {
    pub(crate) fn type_name(self) -> &'static str {
        match self {
            Stage::Authorizer => "kubernetes.authorization.Authorizer",
            Stage::Path => "kubernetes.authorization.PathCheck",
            Stage::Group => "kubernetes.authorization.GroupCheck",
            Stage::Resource => "kubernetes.authorization.ResourceCheck",
        }
    }
}

impl Question {
    /// Returns the value of the variable `authorizer`, with this resource as its `requestResource`.
    pub fn into_authorizer(self) -> Value {
        Value::Authorizer(Stage::Authorizer, Arc::new(self))
    }

    pub(crate) fn bytes(&self) -> usize {
        let Question {
            group, resource, subresource, namespace, name, field_selector, label_selector, ..
        } = self;
        let fields = [group, resource, subresource, namespace, name, field_selector, label_selector];
        fields.into_iter().chain(&self.path).map(String::len).sum()
    }
}

/// Returns the question if the call is `check`.
pub(crate) fn question(name: &str, arguments: &[Value]) -> Option<Question> {
    match (name, arguments) {
        ("check", [Value::Authorizer(Stage::Path | Stage::Resource, question), Value::String(verb)]) => {
            Some(Question { verb: verb.to_string(), ..Question::clone(question) })
        }
        _ => None,
    }
}

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    Ok(match (name, arguments) {
        ("allowed", [Value::Decision(answer)]) => Value::Bool(answer.is_allowed),
        ("reason", [Value::Decision(answer)]) => answer.reason.as_str().into(),
        ("errored", [Value::Decision(answer)]) => Value::Bool(answer.error.is_some()),
        ("error", [Value::Decision(answer)]) => answer.error.as_deref().unwrap_or_default().into(),
        (
            "serviceAccount",
            [Value::Authorizer(Stage::Authorizer, _), Value::String(namespace), Value::String(name)],
        ) => {
            if !is_dns1123_subdomain(name).is_empty() {
                return Err("Invalid service account name".into());
            }
            if !is_dns1123_label(namespace).is_empty() {
                return Err("Invalid service account namespace".into());
            }
            let service_account = Some((namespace.to_string(), name.to_string()));
            Question { service_account, ..Question::default() }.into_authorizer()
        }
        (_, [Value::Authorizer(stage, question), Value::String(text)]) => {
            narrow(*stage, question, name, text)?
        }
        _ => return Err(Failure::NotInLibrary),
    })
}

/// Adds a field to a question.
fn narrow(stage: Stage, before: &Question, field: &str, text: &str) -> Result<Value, Failure> {
    let mut question = match stage {
        Stage::Authorizer => {
            Question { service_account: before.service_account.clone(), ..Question::default() }
        }
        _ => before.clone(),
    };
    let (next, place) = match (stage, field) {
        (Stage::Authorizer, "path") | (Stage::Group, "resource") if text.trim().is_empty() => {
            return Err(format!("{field} must not be empty").into());
        }
        (Stage::Authorizer, "path") => (Stage::Path, question.path.get_or_insert_default()),
        (Stage::Authorizer, "group") => (Stage::Group, &mut question.group),
        (Stage::Group, "resource") => (Stage::Resource, &mut question.resource),
        (Stage::Resource, "subresource") => (stage, &mut question.subresource),
        (Stage::Resource, "namespace") => (stage, &mut question.namespace),
        (Stage::Resource, "name") => (stage, &mut question.name),
        (Stage::Resource, "fieldSelector") => (stage, &mut question.field_selector),
        (Stage::Resource, "labelSelector") => (stage, &mut question.label_selector),
        _ => return Err(Failure::NotInLibrary),
    };
    text.clone_into(place);
    Ok(Value::Authorizer(next, Arc::new(question)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{COST_LIMIT_EXCEEDED, Environment, NoValue, Scope};
    use serde_json::{Value as Json, json};

    /// Returns the questions and the outcome of an expression about the pod `web`. Only `get` is allowed.
    fn run(source: &str) -> (Vec<Question>, Result<Json, NoValue>) {
        let expression = Environment::rules().compile(source).unwrap();
        let request = Question { resource: "pods".into(), name: "web".into(), ..Question::default() };
        let (mut scope, mut asked) =
            (Scope::new(vec![("authorizer", request.into_authorizer())]), Vec::new());
        loop {
            let question = match scope.eval(&expression, &mut 1e7) {
                Err(NoValue::Asks(question)) => *question,
                outcome => return (asked, outcome),
            };
            let error = (question.verb == "fail").then(|| "timeout".to_owned());
            let answer = Answer { is_allowed: question.verb == "get", reason: "by test".into(), error };
            asked.push(question.clone());
            scope.add_answer(question, answer);
        }
    }

    #[test]
    fn a_check_asks_one_question() {
        let source = "authorizer.serviceAccount('shop', 'cart').group('apps').resource('deployments').subresource('scale')\
                      .namespace('a').fieldSelector('b=c').labelSelector('d').check('get').allowed()";
        let expected = Question {
            service_account: Some(("shop".into(), "cart".into())),
            verb: "get".into(),
            group: "apps".into(),
            resource: "deployments".into(),
            subresource: "scale".into(),
            namespace: "a".into(),
            field_selector: "b=c".into(),
            label_selector: "d".into(),
            ..Question::default()
        };
        assert_eq!(run(source), (vec![expected], Ok(json!(true))));
        let (asked, outcome) = run("authorizer.requestResource.check('delete').reason()");
        assert_eq!((asked[0].name.as_str(), outcome), ("web", Ok(json!("by test"))));
        let source = "[authorizer.path('/healthz').check('fail')].map(d, d.errored() ? d.error() : '')";
        assert_eq!(run(source).1, Ok(json!(["timeout"])));
    }

    #[test]
    fn an_expression_can_afford_two_checks() {
        let (asked, outcome) =
            run("['a', 'b', 'c'].exists(verb, authorizer.path('/').check(verb).allowed())");
        assert_eq!((asked.len(), outcome), (2, Err(NoValue::Failed(COST_LIMIT_EXCEEDED.to_owned()))));
    }

    #[test]
    fn an_invalid_question_is_not_asked() {
        let refused = |why: &str| (Vec::new(), Err(NoValue::Failed(why.to_owned())));
        assert_eq!(run("authorizer.path(' ').check('get')"), refused("path must not be empty"));
        assert_eq!(run("authorizer.serviceAccount('A', 'b')"), refused("Invalid service account namespace"));
    }
}
