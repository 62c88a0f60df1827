//! `count`: counts objects.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::state::{Run, objects_of};
use labkit_run::words::bounds::{missing_number, there_are, within};
use labkit_run::{CheckResult, Secrets, Validator};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::check_verb::{CheckVerb, Input};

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
    fn input(&self) -> Input {
        Input::State
    }

    fn is_state(&self) -> bool {
        true
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let words = run.words(secrets);
            let expected = there_are(self.is, self.at_least, self.at_most, |is_plural| {
                words.selection(&self.of, is_plural)
            });
            match run.read(&self.of).await {
                Err(error) => CheckResult::failed(expected, error),
                Ok(objects) => {
                    let objects = objects_of(&objects);
                    let count = objects.len() as u64;
                    let names =
                        objects.iter().map(|object| object["metadata"]["name"].clone()).collect::<Vec<_>>();
                    let holds = within(count, self.is, self.at_least, self.at_most);
                    let actual = if self.is.or(self.at_most).is_some_and(|most| count > most) {
                        words.roll(&self.of, objects)
                    } else {
                        words.census(&self.of, objects)
                    };
                    CheckResult::one(holds, expected, actual).with_evidence(json!({"names": names}))
                }
            }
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
