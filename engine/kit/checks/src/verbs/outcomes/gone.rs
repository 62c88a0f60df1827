//! `gone`: objects no longer exist.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::json::is_terminating;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::{Datum, Fact, Finding, about, about_selection, names};
use labkit_run::state::{Run, objects_of};
use labkit_run::{CheckResult, Validator};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::check_verb::{CheckVerb, Input, Sort};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Gone(pub ObjectRef);

impl CheckVerb for Gone {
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
        Vec::new()
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.0]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let found = run.read(&self.0).await;
            CheckResult::of_outcome(found.map(|found| self.remains(objects_of(&found))))
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.object(at, &self.0);
    }
}

impl Gone {
    fn remains(&self, objects: &[Value]) -> Option<Finding> {
        let first = objects.first()?;
        let finding = match objects {
            [only] if is_terminating(only) => {
                about(only, vec![Fact::new("", text!("being deleted")).wanting(Datum::Nothing)])
            }
            _ if self.0.name.is_some() => {
                about(first, vec![Fact::new("", text!("this object")).wanting(Datum::Nothing)])
            }
            _ => about_selection(&self.0, vec![Fact::new("", names(objects)).wanting(Datum::Nothing)]),
        };
        Some(Finding { stuck: is_terminating(first).then(|| ObjectRef::of(first)), ..finding })
    }
}
