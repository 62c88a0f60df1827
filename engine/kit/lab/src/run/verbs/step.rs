//! The interface of steps.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::client::Client;
use labkit_notation::identity::Identity;
use labkit_notation::objects::ObjectRef;
use labkit_reports::report::{StepReport, is_translated, shortened};

use super::validator::Validator;
use crate::run::checks::words::Words;
use crate::run::state::Run;
use crate::text::{Text, text};

/// Output of a step, or its error. Both have the wording of the tool that the step replaces. Only labkit's own errors are
/// translated.
pub(crate) type StepResult = Result<String, StepFailure>;

/// The error of a failed step, and its output before the error.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct StepFailure {
    pub output: String,
    pub error: Text,
}

impl From<Text> for StepFailure {
    fn from(error: Text) -> StepFailure {
        StepFailure { output: String::new(), error }
    }
}

impl From<String> for StepFailure {
    fn from(error: String) -> StepFailure {
        Text::plain(error).into()
    }
}

impl From<labkit_cluster::client::Error> for StepFailure {
    fn from(error: labkit_cluster::client::Error) -> StepFailure {
        error.to_string().into()
    }
}

pub(crate) fn set_outcome(report: &mut StepReport, outcome: StepResult) {
    let (output, error) = match outcome {
        Ok(output) => (output, None),
        Err(failure) => (failure.output, Some(failure.error.map(|error| shortened(error.to_owned())))),
    };
    report.output = shortened(output);
    report.error = error.clone().map(String::from);
    report.localized_error = error.filter(is_translated);
}

/// The server that a step sends requests to. Such steps may have to wait while Raft messages are held.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RequestTarget {
    None,
    ApiServer,
    Etcd,
    /// A program on a node, which may send requests itself.
    Node,
}

/// The fields of a step that its verb uses.
#[derive(Debug, Clone, Copy)]
pub(crate) struct StepContext<'a> {
    /// The step's name.
    pub id: Option<&'a str>,
    /// The user that the step acts as.
    pub identity: Option<&'a Identity>,
}

impl StepContext<'_> {
    /// API client with the step's identity.
    pub fn client(self, run: &Run) -> Result<Client, Text> {
        let client = run.kubectl()?;
        Ok(match self.identity {
            Some(identity) => {
                let client = client.with_user(identity.user_info());
                identity
                    .0
                    .impersonated_by
                    .as_ref()
                    .map_or(client.clone(), |user| client.impersonated_by(user))
            }
            None => client,
        })
    }
}

/// A kind of step, such as `apply`.
pub(crate) trait StepVerb: Send + Sync {
    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult>;

    /// Equivalent command line.
    fn command(&self) -> String;

    /// Tells a student what a trial has done with this step. The title of the check already names its `subject`.
    fn account(&self, _subject: Option<&ObjectRef>, words: Words<'_>) -> Text {
        text!(
            "We ran `{command}`.",
            command = words.written(self.command().lines().next().unwrap_or_default())
        )
    }

    /// Reports mistakes in the step that the JSON schema cannot detect. `at` is the JSON pointer of the verb's value.
    fn validate(&self, _at: &str, _step: StepContext<'_>, _validator: &mut Validator<'_>) {}

    /// Whether the step is equivalent to one of these verbs, and therefore allowed together with them.
    fn is_equivalent_to(&self, _verbs: &[&str]) -> bool {
        false
    }

    /// The server that the step sends requests to.
    fn request_target(&self) -> RequestTarget {
        RequestTarget::None
    }
}
