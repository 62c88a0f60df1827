//! The interface of steps.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::client::Client;
use labkit_notation::identity::Identity;
use labkit_notation::objects::ObjectRef;
use labkit_run::state::Run;
use labkit_run::{StepResult, Validator};
use labkit_text::{Text, text};

/// The server that a step sends requests to. Such steps may have to wait while Raft messages are held.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestTarget {
    None,
    ApiServer,
    Etcd,
    /// A program on a node, which may send requests itself.
    Node,
}

/// The fields of a step that its verb uses.
#[derive(Debug, Clone, Copy)]
pub struct StepContext<'a> {
    /// The step's name.
    pub id: Option<&'a str>,
    /// The user that the step acts as.
    pub identity: Option<&'a Identity>,
}

impl StepContext<'_> {
    /// API client with the step's identity.
    pub fn client(self, run: &Run) -> Result<Client, Text> {
        let client = run.kubectl()?;
        let Some(identity) = self.identity else { return Ok(client) };
        let client = client.with_user(identity.user_info());
        match &identity.0.impersonated_by {
            Some(user) => Ok(client.impersonated_by(user)),
            None => Ok(client),
        }
    }
}

/// A kind of step, such as `apply`.
pub trait StepVerb: Send + Sync {
    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult>;

    /// Equivalent command line.
    fn command(&self) -> String;

    /// Whether the step uses only what [`LabCluster`](labkit_run::cluster::LabCluster) offers, so that it also works on a real
    /// cluster.
    fn is_portable(&self) -> bool {
        false
    }

    /// Tells a student what a trial has done with this step. The title of the check already names its `subject`.
    fn account(&self, _subject: Option<&ObjectRef>) -> Text {
        let whole = self.command();
        let command = match whole.trim_end().split_once('\n') {
            Some((first, _)) => format!("{} …", first.trim_end_matches(['\\', ' '])),
            None => whole.trim_end().to_owned(),
        };
        text!("We ran `{command}`.")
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
