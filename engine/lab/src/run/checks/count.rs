//! `count`: counts objects.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_syntax::objects::ObjectRef;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::words::Words;
use crate::files::variants::Secrets;
use crate::run::state::{Run, objects_of};
use crate::run::verbs::{CheckResult, CheckVerb, Input, Validator};
use crate::text::{Text, text};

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

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let words = Words::new(run, secrets);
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

/// Error message for a counting check without a number.
pub(super) fn missing_number() -> Text {
    text!("the expected count is missing; add `is`, `atLeast` or `atMost`")
}

pub(super) fn within(count: u64, is: Option<u64>, at_least: Option<u64>, at_most: Option<u64>) -> bool {
    is.is_none_or(|is| count == is)
        && at_least.is_none_or(|least| count >= least)
        && at_most.is_none_or(|most| count <= most)
}

/// For example `there are at least 2 Pods`. `what` names the things, in the plural if its argument is true.
pub(super) fn there_are(
    is: Option<u64>,
    at_least: Option<u64>,
    at_most: Option<u64>,
    what: impl Fn(bool) -> Text,
) -> Text {
    match is.or(at_most).or(at_least) {
        Some(0) if is.or(at_most).is_some() => text!("there are no {things}", things = what(true)),
        Some(1) => text!("there is {things}", things = expected(is, at_least, at_most, &what(false))),
        _ => text!("there are {things}", things = expected(is, at_least, at_most, &what(true))),
    }
}

pub(super) fn expected(is: Option<u64>, at_least: Option<u64>, at_most: Option<u64>, what: &Text) -> Text {
    let number = match (is, at_least, at_most) {
        (Some(is), ..) => text!("{is}"),
        (_, Some(least), Some(most)) => text!("{least} to {most}"),
        (_, Some(least), None) => text!("at least {least}"),
        (_, None, Some(most)) => text!("at most {most}"),
        (None, None, None) => text!("any number of"),
    };
    text!("{number} {what}")
}
