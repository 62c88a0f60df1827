//! `kubectl logs`: prints the logs of containers.

use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt;
use futures::future::try_join_all;
use jiff::Timestamp;
use labkit_api::json::Json;
use serde_json::Value;

use crate::command::shared::SELECTOR;
use crate::command::{Command, Flag, Operands, run};
use crate::containers::{self, CONTAINER, DEFAULT_CONTAINER, pod_running_timeout};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::selection::Selection;
use crate::server::Request;

pub(super) static COMMAND: Command = Command {
    name: "logs",
    summary: "Print the log of a container",
    usage: USAGE,
    examples: "kubectl logs web --tail=20\nkubectl logs -f deployment/web\nkubectl logs -l app=web --prefix",
    flags: &[&[
        Flag::bool("all-containers", "Print the logs of all containers of each Pod."),
        Flag::bool("all-pods", "Print the logs of all Pods of the workload, with prefixes."),
        CONTAINER,
        Flag::bool("follow", "Keep printing new lines.").letter('f'),
        Flag::bool("ignore-errors", "Continue if a log cannot be read."),
        Flag::bool(
            "insecure-skip-tls-verify-backend",
            "Let the API server accept any certificate of the kubelet.",
        ),
        Flag::int("limit-bytes", "Print at most this many bytes of each log."),
        Flag::int("max-log-requests", "The maximum number of logs to follow.").default("5"),
        pod_running_timeout("20s"),
        Flag::bool("prefix", "Start each line with the names of the Pod and the container."),
        Flag::bool("previous", "Print the log of the container's previous run.").letter('p'),
        SELECTOR,
        Flag::duration("since", "Print only lines of this age or less, for example 5m."),
        Flag::string("since-time", "Print only lines after this time, in RFC 3339 format."),
        Flag::int("tail", "Print only this many lines from the end. The default with -l is 10.")
            .default("-1"),
        Flag::bool("timestamps", "Start each line with its time."),
    ]],
    operands: Operands::Names("pods"),
    run: run!(logs),
    ..Command::DEFAULT
};

const USAGE: &str = "[-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]";
const TAIL_WITH_SELECTOR: i64 = 10;
const RETRY_DELAY: Duration = Duration::from_secs(1);

type Query = Vec<(&'static str, String)>;

/// The log of one container.
struct Log<'a> {
    request: Request<'a>,
    prefix: String,
}

/// Returns the whole log of a container.
pub(super) async fn read(kubectl: &Kubectl, pod: &Value, name: &str) -> Result<Bytes> {
    request(kubectl, pod, containers::container(pod, name)?).bytes().await
}

fn request<'a>(kubectl: &'a Kubectl, pod: &Value, container: &Value) -> Request<'a> {
    kubectl.get(containers::path_of(pod, "log")).param("container", container["name"].text())
}

async fn logs(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    let name = container_name(kubectl)?;
    let (query, timeout) = (query(kubectl)?, containers::timeout(kubectl)?);
    let mut logs = Vec::new();
    for pod in pods(kubectl).await? {
        for container in selected_containers(kubectl, &pod, name).await? {
            let request = request(kubectl, &pod, container);
            let request = query.iter().fold(request, |request, (name, value)| request.param(name, value));
            let has_prefix = flags.bool("prefix") || flags.bool("all-pods");
            let prefix = has_prefix.then(|| format!("[pod/{}/{}] ", pod.name(), container["name"].text()));
            logs.push(Log { request, prefix: prefix.unwrap_or_default() });
        }
    }
    if !flags.bool("follow") {
        for log in &logs {
            log.print(kubectl).await?;
        }
        return Ok(());
    }
    let (count, max) = (logs.len(), flags.int("max-log-requests"));
    if count > usize::try_from(max).unwrap_or_default().max(1) {
        return Err(error!(
            "you are attempting to follow {count} log streams, but maximum allowed concurrency is {max}, use \
             --max-log-requests to increase the limit"
        ));
    }
    let followed: Vec<_> = logs.iter().map(|log| log.follow(kubectl, timeout)).collect();
    try_join_all(followed).await.map(drop)
}

/// Checks the operands, and returns the container that they or `-c` name.
fn container_name(kubectl: &Kubectl) -> Result<&str> {
    let flags = &kubectl.flags;
    let name = match (kubectl.operands.as_slice(), flags.string("selector").is_empty()) {
        ([], false) | ([_], true) => flags.string("container"),
        ([_] | [_, _], false) => {
            return Err(kubectl.usage_error("only a selector (-l) or a POD name is allowed"));
        }
        ([_, _], true) if flags.is_set("container") => {
            return Err(error!("only one of -c or an inline [CONTAINER] arg is allowed"));
        }
        ([_, name], true) => name,
        _ => {
            let why = "POD or TYPE/NAME is a required argument for the logs command";
            return Err(kubectl.usage_error(format!("expected 'logs {USAGE}'.\n{why}")));
        }
    };
    if flags.bool("all-containers") && !name.is_empty() {
        return Err(error!("--all-containers=true should not be specified with container name {name}"));
    }
    Ok(name)
}

fn query(kubectl: &Kubectl) -> Result<Query> {
    let flags = &kubectl.flags;
    let (since, since_time, limit) =
        (flags.duration("since"), flags.string("since-time"), flags.int("limit-bytes"));
    let has_default_tail = !flags.is_set("tail") && !flags.string("selector").is_empty();
    let tail = if has_default_tail { TAIL_WITH_SELECTOR } else { flags.int("tail") };
    let mistakes = [
        (
            !since.is_zero() && !since_time.is_empty(),
            "at most one of `sinceTime` or `sinceSeconds` may be specified",
        ),
        (limit < 0, "--limit-bytes must be greater than 0"),
        (flags.string("since").starts_with('-'), "--since must be greater than 0"),
        (tail < -1, "--tail must be greater than or equal to -1"),
    ];
    if let Some((_, message)) = mistakes.into_iter().find(|(is_made, _)| *is_made) {
        return Err(message.into());
    }
    let switches = [
        ("follow", "follow"),
        ("previous", "previous"),
        ("timestamps", "timestamps"),
        ("insecure-skip-tls-verify-backend", "insecureSkipTLSVerifyBackend"),
    ];
    let switches = switches.into_iter().filter(|(flag, _)| flags.bool(flag));
    let mut query: Query = switches.map(|(_, name)| (name, "true".to_owned())).collect();
    query.extend((limit > 0).then(|| ("limitBytes", limit.to_string())));
    query.extend((tail >= 0).then(|| ("tailLines", tail.to_string())));
    query.extend((!since.is_zero()).then(|| ("sinceSeconds", since.as_secs_f64().round().to_string())));
    if !since_time.is_empty() {
        let time: Timestamp = since_time.parse().map_err(|_| {
            error!(
                "parsing time {since_time:?} as \"2006-01-02T15:04:05Z07:00\": expected a time in this format"
            )
        })?;
        query.push(("sinceTime", time.strftime("%FT%TZ").to_string()));
    }
    Ok(query)
}

async fn pods(kubectl: &Kubectl) -> Result<Vec<Value>> {
    let namespace = kubectl.namespace()?;
    let Some(name) = kubectl.operands.get(..1) else {
        let selection = Selection::from_flags(kubectl, &["pods".to_owned()]);
        let items = selection.resolve(kubectl).await?.all().await?;
        if items.is_empty() {
            kubectl.report_no_resources(true).await?;
        }
        return Ok(items.into_iter().map(|item| item.object).collect());
    };
    let object = match containers::only_object(kubectl, Selection::named("pods", name)).await {
        Err(error) if error.is_not_found() => {
            return Err(error!("error from server (NotFound): {error} in namespace {namespace:?}"));
        }
        object => object?,
    };
    let list = || containers::pods_of(kubectl, &object, "cannot get the logs from");
    let pods = list().await?;
    let Some(pod) = containers::pod_for_logs(&pods).filter(|_| pods.len() > 1) else { return Ok(pods) };
    if kubectl.flags.bool("all-pods") {
        // The real kubectl lists them again.
        return list().await;
    }
    kubectl.eprintln(format!("Found {} pods, using pod/{}", pods.len(), pod.name())).await;
    Ok(vec![pod.clone()])
}

async fn selected_containers<'a>(kubectl: &Kubectl, pod: &'a Value, name: &str) -> Result<Vec<&'a Value>> {
    if kubectl.flags.bool("all-containers") {
        return Ok(containers::all_containers(pod).collect());
    }
    if !kubectl.flags.bool("all-pods") {
        kubectl.eprint(containers::default_notice(pod, name)).await;
    }
    match containers::container(pod, name) {
        Err(_) if name.is_empty() => {
            let annotated = pod["metadata"]["annotations"][DEFAULT_CONTAINER].text();
            kubectl
                .eprintln(format!("Default container name {annotated:?} not found in pod {}", pod.name()))
                .await;
            Ok(vec![&pod["spec"]["containers"][0]])
        }
        container => Ok(vec![container?]),
    }
}

impl Log<'_> {
    /// Prints whole lines, so that those of several logs do not mix.
    async fn print(&self, kubectl: &Kubectl) -> Result {
        let mut chunks = match self.request.clone().stream().await {
            Err(error) if kubectl.flags.bool("ignore-errors") => {
                kubectl.println(format!("error: {error}")).await;
                return Ok(());
            }
            chunks => chunks?,
        };
        let mut line = Vec::new();
        while let Some(chunk) = chunks.next().await {
            let mut complete = Vec::new();
            for part in chunk.split_inclusive(|byte| *byte == b'\n') {
                if line.is_empty() {
                    line.extend_from_slice(self.prefix.as_bytes());
                }
                line.extend_from_slice(part);
                if part.ends_with(b"\n") {
                    complete.append(&mut line);
                }
            }
            kubectl.print(complete).await;
        }
        kubectl.print(line).await;
        Ok(())
    }

    /// Tries again while the server refuses the log, as it does until the container has started.
    async fn follow(&self, kubectl: &Kubectl, timeout: Duration) -> Result {
        for _ in 0..timeout.as_secs().max(1) {
            match self.print(kubectl).await {
                Err(Error::Status(status)) => kubectl.eprintln(status.message).await,
                result => return result,
            }
            kubectl.host.sleep(RETRY_DELAY).await;
        }
        Err(error!("context deadline exceeded"))
    }
}
