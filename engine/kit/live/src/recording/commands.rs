//! Finds the typed command behind a step, so that undo takes back whole commands. Steps that change nothing have none.

use std::fmt;
use std::time::Duration;

use labkit_cluster::client::{HttpRequest, HttpResponse};
use labkit_cluster::etcd::{self, Change, request_of};
use labkit_reports::request_info::RequestInfo;
use labkit_sim::Record;
use labkit_steps::{RequestMethod, Step};
use percent_encoding::percent_decode_str;
use serde_json::Value;

use super::Recorder;
use super::running::CommandSteps;

/// Maximum length of a label, in characters.
const LABEL_LENGTH_MAX: usize = 160;

/// A command that has changed something.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Command {
    /// One line that the student recognizes.
    pub label: String,
    pub source: Source,
    /// The steps of the command that were recorded before its first effect.
    pub recorded: Option<CommandSteps>,
}

/// Tells which steps belong to the same command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Source {
    /// The command has only this step.
    Single,
    /// Like `Single`, for a command that only lets time pass or opens the next task.
    Pacing,
    /// One run of a program, with its id.
    Invocation(String),
    /// A client that does not mark its runs, such as Helm, with its user agent. A pause ends its command.
    Client(String),
}

/// Receives a command with the time of its first step.
pub(crate) struct CommandObserver(pub Box<dyn Fn(Duration, Command) + Send + Sync>);

impl fmt::Debug for CommandObserver {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("CommandObserver")
    }
}

impl Recorder {
    /// Sets the observer. Returns `false` if there already is one.
    pub fn observe_commands(&self, observer: CommandObserver) -> bool {
        self.command_observer.set(observer).is_ok()
    }

    /// Tells the observer that a command begins. This must precede the recording of the command's step.
    pub fn note_command(&self, at: Duration, command: Command) {
        self.note_running_commands();
        self.report_command(at, command);
    }

    pub(super) fn report_command(&self, at: Duration, command: Command) {
        if let Some(CommandObserver(observe)) = self.command_observer.get()
            && !self.is_time_up()
        {
            observe(at, command);
        }
    }
}

impl Command {
    pub fn new(line: &str, source: Source) -> Command {
        let is_space = |character: char| character.is_whitespace() || character.is_control();
        let words: Vec<&str> = line.split(is_space).filter(|word| !word.is_empty()).collect();
        let mut label = words.join(" ");
        if let Some((end, _)) = label.char_indices().nth(LABEL_LENGTH_MAX) {
            label.truncate(end);
            label.push('…');
        }
        Command { label, source, recorded: None }
    }

    pub fn single(line: &str) -> Command {
        Command::new(line, Source::Single)
    }

    pub fn pacing(line: &str) -> Command {
        Command::new(line, Source::Pacing)
    }

    /// Returns the command for input to a shell on a node or in a pod.
    pub(super) fn typed(host: &str, input: &[u8]) -> Command {
        let input = String::from_utf8_lossy(input);
        let lines: Vec<&str> = input.split(['\n', '\r']).filter(|line| !line.is_empty()).collect();
        Command::single(&format!("{host}# {}", lines.join("; ")))
    }

    /// Returns the command behind a request to the API server or to etcd, unless the request has changed nothing.
    pub(super) fn of_request(request: &Record, response: &Record, step: &Step) -> Option<Command> {
        let has_effect = match request.payload_as::<HttpRequest>() {
            Some(sent) => {
                let is_accepted = (200..300).contains(&response.payload_as::<HttpResponse>()?.code);
                is_accepted && sent.full_request.as_ref()?.effects.has_changes()
            }
            None => Change::of_response(response) != Change::None,
        };
        if has_effect { Command::of_change(request, step) } else { None }
    }

    /// Returns the command behind a request that has taken effect, or still may.
    pub(super) fn of_change(request: &Record, step: &Step) -> Option<Command> {
        let Some(sent) = request.payload_as::<HttpRequest>() else {
            return Command::of_etcd_request(request, step);
        };
        let info = RequestInfo::of(sent.method.as_str(), &sent.target);
        let body = step.request.as_ref().and_then(|request| request.body.as_ref());
        let object = object_of(&info, body);
        let object = object.trim_end_matches('/');
        let description = match &sent.full_request.as_ref()?.command.command {
            Some(command) => format!("{command} ({object})"),
            None => format!("{} ({} {object})", sent.user_agent, info.verb),
        };
        Some(Command::of_client(sent, &description))
    }

    /// Returns the command that has sent a request. `description` is the label if the client has not sent its command
    /// line.
    pub(super) fn of_client(sent: &HttpRequest, description: &str) -> Command {
        let Some(full_request) = &sent.full_request else { return Command::single(description) };
        let source = match &full_request.command.session {
            Some(session) => Source::Invocation(session.clone()),
            None if matches!(&*sent.user_agent, "curl" | "Wget" | "kubectl") => Source::Single,
            None => Source::Client(sent.user_agent.to_string()),
        };
        match &full_request.command.line {
            Some(line) => Command::new(&percent_decode_str(line).decode_utf8_lossy(), source),
            None => Command::new(description, source),
        }
    }

    fn of_etcd_request(request: &Record, step: &Step) -> Option<Command> {
        let request = request_of(request)?;
        if matches!(request, etcd::Request::LeaseKeepAlive { .. }) {
            return None;
        }
        if let Some(request) = &step.etcd_request {
            return Some(Command::single(&format!("etcdctl {}", request.method.to_lowercase())));
        }
        // The recorder has added these flags.
        let is_typed =
            |word: &&str| !word.starts_with("--endpoints=") && !word.starts_with("--id=") && *word != "--";
        Some(Command::single(&step.command().split(' ').filter(is_typed).collect::<Vec<_>>().join(" ")))
    }
}

/// Names the object of a request, as in `pods/web`, or `pods/` for a request without a name.
fn object_of(info: &RequestInfo<'_>, body: Option<&Value>) -> String {
    let name = body.and_then(|body| body["metadata"]["name"].as_str()).unwrap_or(info.name);
    format!("{}/{name}", info.plural)
}

/// An installed kubectl does not send its command line, so its label names the object of its first write:
/// `kubectl delete (pods/a)`. Returns that label with all objects that the steps of the command write to, or `None` for
/// another label.
pub(crate) fn with_all_objects<'a>(label: &str, steps: impl Iterator<Item = &'a Step>) -> Option<String> {
    let (command, first) = label.strip_suffix(')')?.rsplit_once(" (")?;
    let mut objects = Vec::new();
    for request in steps.filter_map(|step| step.request.as_ref()) {
        if request.method == RequestMethod::Get || request.path.contains("dryRun=") {
            continue;
        }
        // The method does not affect the resource or the name.
        let info = RequestInfo::of("GET", &request.path);
        let object = object_of(&info, request.body.as_ref());
        if !object.ends_with('/') && !objects.contains(&object) {
            objects.push(object);
        }
    }
    objects.iter().any(|object| object == first).then(|| format!("{command} ({})", objects.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_label_of_an_installed_kubectl_gets_all_objects() {
        let request = |method: &str, name: &str| {
            let path = format!("/api/v1/namespaces/default/pods/{name}");
            serde_json::from_value(serde_json::json!({"request": {"method": method, "path": path}})).unwrap()
        };
        let steps: [Step; 4] = [
            request("DELETE", "a"),
            request("GET", "b"),
            request("DELETE", "c"),
            request("DELETE", "d?dryRun=All"),
        ];
        let label = with_all_objects("kubectl delete (pods/a)", steps.iter());
        assert_eq!(label.as_deref(), Some("kubectl delete (pods/a, pods/c)"));
        assert_eq!(with_all_objects("kubectl delete pods $(cat names) (old)", steps.iter()), None);
    }

    #[test]
    fn a_label_is_one_short_line_without_escape_sequences() {
        assert_eq!(Command::single("echo\n  \u{1b}[2Ja\n").label, "echo [2Ja");
        assert_eq!(Command::single(&"한".repeat(500)).label, "한".repeat(LABEL_LENGTH_MAX) + "…");
    }
}
