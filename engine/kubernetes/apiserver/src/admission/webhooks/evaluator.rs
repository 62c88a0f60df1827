//! Evaluates the expressions of match conditions and policies, and answers their questions to `authorizer`.
//! Counterpart: `k8s.io/apiserver/pkg/admission/plugin/cel`.

use labkit_api::json::text;
use labkit_api::{FieldSelector, UserInfo};
use labkit_expr::{Answer, Expression, NoValue, OUT_OF_BUDGET, Question, Scope};
use serde_json::Value;

use crate::admission::plugin::Attributes;
use crate::auth::access_control::AccessControl;
use crate::auth::authn::service_account;
use crate::auth::authz::{self, Decision};

/// The server's authorizers, and the request that they are asked about.
#[derive(Debug, Clone)]
pub(in crate::admission) struct Authorizer<'a> {
    access_control: &'a AccessControl,
    user: &'a UserInfo,
    request_resource: Question,
}

impl<'a> Authorizer<'a> {
    /// `request` is that of an AdmissionReview.
    pub fn new(attributes: &Attributes<'a>, request: &Value) -> Authorizer<'a> {
        let resource = &request["requestResource"];
        let request_resource = Question {
            group: text(resource, "group").to_owned(),
            resource: text(resource, "resource").to_owned(),
            subresource: text(request, "requestSubResource").to_owned(),
            namespace: text(request, "namespace").to_owned(),
            name: text(request, "name").to_owned(),
            ..Question::default()
        };
        let (access_control, user) = (&attributes.request.server.access_control, &attributes.request.user);
        Authorizer { access_control, user, request_resource }
    }

    async fn answer(&self, question: Question) -> Answer {
        let Question { verb, path, group, resource, subresource, namespace, name, .. } = question;
        let user = match &question.service_account {
            Some((namespace, name)) => UserInfo {
                name: service_account::user_name(namespace, name),
                groups: service_account::groups(namespace).into(),
                ..UserInfo::default()
            },
            None => self.user.clone(),
        };
        let mut attributes = authz::Attributes { user, verb, path, ..authz::Attributes::default() };
        if attributes.path.is_none() {
            let version = "*".to_owned();
            attributes =
                authz::Attributes { group, version, resource, subresource, namespace, name, ..attributes };
        }
        // As upstream, an invalid selector does not narrow the question.
        if FieldSelector::parse(&question.field_selector).is_ok() {
            attributes.field_requirements = authz::required_fields(&question.field_selector);
        }
        match self.access_control.decide(&attributes).await {
            Decision::Allow(reason) => Answer { is_allowed: true, reason, error: None },
            Decision::Error { message, .. } => Answer { error: Some(message), ..Answer::default() },
            Decision::NoOpinion(reason) | Decision::Deny(reason) => {
                Answer { is_allowed: false, reason, error: None }
            }
        }
    }
}

/// Evaluates expressions that have the same variables and share a budget.
#[derive(Debug)]
pub(in crate::admission) struct Evaluator<'a> {
    pub scope: Scope<'a>,
    /// The remaining cost.
    pub budget: f64,
    authorizer: Option<&'a Authorizer<'a>>,
}

impl<'a> Evaluator<'a> {
    pub fn new(mut scope: Scope<'a>, budget: f64, authorizer: Option<&'a Authorizer<'a>>) -> Evaluator<'a> {
        scope.set("authorizer", authorizer.map(|own| own.request_resource.clone().into_authorizer()));
        Evaluator { scope, budget, authorizer }
    }

    pub fn is_out_of_budget(&self) -> bool {
        self.budget < 0.0
    }

    /// An evaluation cannot wait for the authorizer. So it is repeated after each answer.
    pub async fn run(&mut self, expression: &Result<Expression, String>) -> Result<Value, String> {
        let expression = expression.as_ref().map_err(|why| format!("compilation error: {why}"))?;
        loop {
            match self.scope.eval(expression, &mut self.budget) {
                Ok(value) => return Ok(value),
                Err(NoValue::OutOfBudget) => return Err(OUT_OF_BUDGET.to_owned()),
                Err(NoValue::Failed(why)) => {
                    return Err(format!("expression '{}' resulted in error: {why}", expression.source()));
                }
                Err(NoValue::Asks(question)) => {
                    let authorizer = self.authorizer.expect("only the variable `authorizer` asks questions");
                    let answer = Box::pin(authorizer.answer(Question::clone(&question))).await;
                    self.scope.add_answer(*question, answer);
                }
            }
        }
    }
}
