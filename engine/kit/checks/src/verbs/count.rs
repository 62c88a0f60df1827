//! `count`: counts objects.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::bounds::{missing_number, wanted, within};
use labkit_run::findings::{Fact, about_selection, names};
use labkit_run::state::{Run, objects_of};
use labkit_run::{CheckResult, Validator};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::check_verb::{CheckVerb, Input, Sort};

/// `count: {of: {kind: Pod, labelSelector: app=web}, is: 3}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Count {
    /// The objects to count.
    pub of: ObjectRef,
    /// The exact number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub is: Option<u64>,
    /// The minimum number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_least: Option<u64>,
    /// The maximum number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_most: Option<u64>,
}

impl CheckVerb for Count {
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        vec![self.of.clone()]
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let found = match run.read(&self.of).await {
                Ok(found) => found,
                Err(error) => return CheckResult::failed(error),
            };
            let objects = objects_of(&found);
            let holds = within(objects.len() as u64, self.is, self.at_least, self.at_most);
            let mut facts =
                vec![Fact::new("", objects.len()).wanting(wanted(self.is, self.at_least, self.at_most))];
            if !objects.is_empty() {
                facts.push(Fact::new(text!("names"), names(objects)));
            }
            let all_names: Vec<_> = objects.iter().map(|object| &object["metadata"]["name"]).collect();
            CheckResult::one(holds, about_selection(&self.of, facts))
                .with_evidence(json!({"names": all_names}))
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        if self.is.is_none() && self.at_least.is_none() && self.at_most.is_none() {
            validator.report(at, missing_number());
        }
        if self.of.name.is_some() {
            let message = text!("`count` does not accept an object name; use `resource` for a single object");
            validator.report(&format!("{at}/of"), message);
        }
        validator.object(&format!("{at}/of"), &self.of);
    }
}
