//! `exec` and `input`: run a command in a container or attach to it, and send input to the open session.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_notation::shell_words::shell_quoted;
use labkit_run::state::{PodSession, Run};
use labkit_run::{Content, StepResult, Validator};
use labkit_text::text;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// How long a recorded session waits for its container, which may start slightly later than in the live lab.
const CONTAINER_TIMEOUT: Duration = Duration::from_secs(5);

/// Verbs that allow commands in containers. Anyone who can create or change a pod can already run commands in it.
const EQUIVALENT_VERBS: [&str; 7] = ["exec", "create", "apply", "replace", "patch", "request", "kubectl"];

/// Characters that are escaped in a URL.
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_');

/// `exec: {pod: web, command: [touch, /tmp/ready]}`
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ExecStep {
    /// The pod's name.
    #[schemars(length(min = 1))]
    pub pod: String,
    /// The pod's namespace. The default is `default`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The container. It is required if the pod has more than one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container: Option<String>,
    /// The command and its arguments. If omitted, the step attaches to the container's main process.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub command: Vec<String>,
    /// The standard input.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stdin: Option<Content>,
    /// Allocates a terminal, like `kubectl exec -t`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub tty: bool,
    /// A number by which `input` steps refer to this session. If `stdin` is also set, even to an empty string, the
    /// standard input stays open, and the step does not wait for the command to exit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session: Option<u32>,
}

/// `input: {session: 1, stdin: "exit\n"}`
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct InputStep {
    /// The `session` of an earlier `exec` step.
    pub session: u32,
    /// The data to write to the standard input.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stdin: Option<Content>,
    /// What to close after the data is written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub close: Option<SessionPart>,
}

/// A part of a session that the client can close.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SessionPart {
    /// The standard input, as at the end of a file.
    Stdin,
    /// The connection, as when kubectl is interrupted.
    Connection,
}

impl ExecStep {
    fn subresource(&self) -> &'static str {
        if self.command.is_empty() { "attach" } else { "exec" }
    }

    /// The path and query of the request.
    fn target(&self) -> String {
        let escaped = |text: &str| utf8_percent_encode(text, RESERVED).to_string();
        let namespace = escaped(self.namespace.as_deref().unwrap_or("default"));
        let mut query: Vec<String> =
            self.command.iter().map(|word| format!("command={}", escaped(word))).collect();
        query.extend(self.container.as_deref().map(|container| format!("container={}", escaped(container))));
        if self.stdin.is_some() {
            query.push("stdin=true".to_owned());
        }
        query.push("stdout=true".to_owned());
        // A terminal has no separate stream for errors.
        query.push(if self.tty { "tty=true" } else { "stderr=true" }.to_owned());
        let pod = escaped(&self.pod);
        let subresource = self.subresource();
        format!("/api/v1/namespaces/{namespace}/pods/{pod}/{subresource}?{}", query.join("&"))
    }
}

impl StepVerb for ExecStep {
    fn is_portable(&self) -> bool {
        self.session.is_none()
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let target = self.target();
            target.parse::<http::Uri>().map_err(|error| error.to_string())?;
            let timeout = if self.session.is_some() { CONTAINER_TIMEOUT } else { Duration::ZERO };
            let session = PodSession::open(run.component(), step.client(run)?, target, timeout);
            if let Some(number) = self.session {
                run.add_pod_session(number, session.clone());
            }
            if let Some(stdin) = &self.stdin {
                session.write(&stdin.0);
                if self.session.is_some() {
                    session.connected().await;
                    return session.take_result();
                }
                session.close_stdin();
            }
            session.ended().await;
            session.take_result()
        })
    }

    fn command(&self) -> String {
        let mut words = vec!["kubectl", self.subresource()];
        if self.stdin.is_some() {
            words.push("-i");
        }
        if self.tty {
            words.push("-t");
        }
        words.push(&self.pod);
        if let Some(namespace) = &self.namespace {
            words.extend(["-n", namespace.as_str()]);
        }
        if let Some(container) = &self.container {
            words.extend(["-c", container.as_str()]);
        }
        if !self.command.is_empty() {
            words.push("--");
            words.extend(self.command.iter().map(String::as_str));
        }
        words.into_iter().map(shell_quoted).collect::<Vec<_>>().join(" ")
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        validator.api_server(at);
    }

    fn is_equivalent_to(&self, verbs: &[&str]) -> bool {
        verbs.iter().any(|verb| EQUIVALENT_VERBS.contains(verb))
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }
}

impl StepVerb for InputStep {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let number = self.session;
            let session = run.pod_session(number).ok_or_else(|| text!("there is no session {number}"))?;
            if let Some(stdin) = &self.stdin {
                session.write(&stdin.0);
            }
            match self.close {
                Some(SessionPart::Stdin) => session.close_stdin(),
                Some(SessionPart::Connection) => session.disconnect(),
                None => {}
            }
            // The next step must see the effects, even if no time passes before it.
            run.cluster.world().settle().await;
            session.take_result()
        })
    }

    fn command(&self) -> String {
        let input = match (&self.stdin, self.close) {
            (Some(stdin), _) => stdin.description(),
            (None, Some(SessionPart::Connection)) => "(disconnect)".to_owned(),
            (None, _) => "(end of input)".to_owned(),
        };
        format!("session {}# {input}", self.session)
    }

    fn is_equivalent_to(&self, verbs: &[&str]) -> bool {
        verbs.iter().any(|verb| EQUIVALENT_VERBS.contains(verb))
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::ApiServer
    }
}
