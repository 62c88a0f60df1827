//! `kubectl run`: creates a Pod with one container, and optionally attaches to it.

use labkit_api::json::Json;
use labkit_api::pod_phase::PodPhase;
use labkit_api::validation::is_env_var_name;
use serde_json::{Map, Value, json};

use super::{attach, logs};
use crate::command::shared::{DRY_RUN, OUTPUT, RECORD, field_manager};
use crate::command::{Command, Flag, run};
use crate::containers::new::{self, PULL_POLICIES, TTY_NEEDS_STDIN};
use crate::containers::{self, STREAMS, pod_running_timeout};
use crate::context::{DryRun, Kubectl};
use crate::error::{Error, Result, TIMED_OUT, error};
use crate::generate::{
    OVERRIDES, SAVE_CONFIG, parse_labels, parse_number, typed, with_overrides, with_saved_config,
};
use crate::output::Printer;

pub(super) static COMMAND: Command = Command {
    name: "run",
    summary: "Create a Pod that runs an image",
    usage: "NAME --image=IMAGE [--command] [-- ARGUMENT...]",
    examples: "kubectl run web --image=nginx --port=80\n\
        kubectl run web --image=nginx --dry-run=client -o yaml\n\
        kubectl run shell --image=busybox --rm -it --restart=Never -- sh",
    flags: &[
        &[
            Flag::array("annotations", "An annotation, as KEY=VALUE. Can be repeated."),
            Flag::bool("command", "Use the arguments as the container's command instead of its args."),
            Flag::bool("expose", "Also create a Service for --port."),
            Flag::string("labels", "The Pod's labels, for example app=web,tier=front.").letter('l'),
            Flag::bool(
                "leave-stdin-open",
                "Keep the container's standard input open after the first session.",
            ),
            Flag::string("port", "The port that the container listens on."),
            Flag::bool("privileged", "Run the container in privileged mode."),
            Flag::string("restart", "The restart policy: Always, OnFailure or Never.").default("Always"),
            Flag::bool("rm", "Delete the Pod when the session ends."),
        ],
        &[DRY_RUN, SAVE_CONFIG, field_manager("kubectl-run"), pod_running_timeout("1m0s")],
        &[Flag::refused("filename").letter('f')],
        new::FLAGS,
        OVERRIDES,
        STREAMS,
        &[RECORD],
        OUTPUT,
    ],
    refused: &[
        "cascade",
        "detach-keys",
        "force",
        "grace-period",
        "kustomize",
        "recursive",
        "timeout",
        "wait",
    ],
    run: run!(run_pod),
    ..Command::DEFAULT
};

async fn run_pod(kubectl: &Kubectl) -> Result {
    let printer = Printer::new(kubectl)?.typed();
    check(kubectl)?;
    let pod = create(kubectl, with_overrides(kubectl, typed(&pod(kubectl)?)?)?).await?;
    let mut service = Ok(None);
    if kubectl.flags.bool("expose") {
        service = expose(kubectl, &printer).await.map(Some);
    }
    if !new::attaches(kubectl) {
        printer.print(&pod, "created").await?;
        return service.map(drop);
    }
    let result = run_attached(kubectl, &pod).await;
    if kubectl.flags.bool("rm") {
        for object in [Some(&pod), service.as_ref().ok().and_then(Option::as_ref)].into_iter().flatten() {
            if let Err(error) = remove(kubectl, object).await {
                kubectl.eprint(error.report()).await;
            }
        }
    }
    result.and(service.map(drop))
}

fn check(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    let (image, restart, policy) =
        (flags.string("image"), flags.string("restart"), flags.string("image-pull-policy"));
    kubectl.require_flags(&["image"])?;
    if kubectl.operands.is_empty() || kubectl.dash == Some(0) {
        return Err(error!("NAME is required for run"));
    } else if image.is_empty() {
        return Err(error!("--image is required"));
    } else if !new::is_image_name(image) {
        return Err(error!("invalid image name {image:?}: invalid reference format"));
    }
    containers::timeout(kubectl).map_err(|error| error!("{error}"))?;
    let attaches = new::attaches(kubectl);
    let mistakes: [(bool, &str); 6] = [
        (flags.bool("tty") && !flags.bool("stdin"), TTY_NEEDS_STDIN),
        (
            flags.bool("expose") && flags.string("port").is_empty(),
            "--port must be set when exposing a service",
        ),
        (
            !["Always", "OnFailure", "Never"].contains(&restart),
            &format!("invalid restart policy: {restart}, valid values are: Always, OnFailure, Never"),
        ),
        (flags.bool("rm") && !attaches, "--rm should only be used for attached containers"),
        (
            attaches && kubectl.dry_run() != DryRun::None,
            "--dry-run=[server|client] can't be used with attached containers options (--attach, --stdin, or --tty)",
        ),
        (
            !PULL_POLICIES.contains(&policy),
            &format!("invalid image pull policy: {policy}, valid values are: Always, IfNotPresent, Never"),
        ),
    ];
    let mistake = mistakes.into_iter().find(|(is_made, _)| *is_made);
    mistake.map_or(Ok(()), |(_, message)| Err(error!("{message}")))
}

fn pod(kubectl: &Kubectl) -> Result<Value> {
    let (flags, name) = (&kubectl.flags, &kubectl.operands[0]);
    let variable = |text: &String| match text.split_once('=') {
        Some((name, value)) if is_env_var_name(name).is_empty() => Ok(json!({"name": name, "value": value})),
        _ => Err(error!("invalid env: {text}")),
    };
    let container = json!({
        "name": name,
        "image": flags.string("image"),
        "imagePullPolicy": flags.string("image-pull-policy"),
        (if flags.bool("command") { "command" } else { "args" }): &kubectl.operands[1..],
        "env": flags.strings("env").iter().map(variable).collect::<Result<Vec<_>>>()?,
        "ports": port(kubectl)?.map(|port| [json!({"containerPort": port})]),
        "securityContext": flags.bool("privileged").then(|| json!({"privileged": true})),
        "stdin": flags.bool("stdin"),
        "stdinOnce": flags.bool("stdin") && !flags.bool("leave-stdin-open"),
        "tty": flags.bool("tty"),
    });
    Ok(json!({
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "annotations": annotations(kubectl)?, "labels": labels(kubectl)?},
        "spec": {"containers": [container], "dnsPolicy": "ClusterFirst", "restartPolicy": flags.string("restart")},
    }))
}

fn port(kubectl: &Kubectl) -> Result<Option<i32>> {
    let text = Some(kubectl.flags.string("port")).filter(|text| !text.is_empty());
    text.map(|text| parse_number("Atoi", text)).transpose()
}

fn annotations(kubectl: &Kubectl) -> Result<Map<String, Value>> {
    let (mut annotations, mut invalid) = (Map::new(), Vec::new());
    for text in kubectl.flags.strings("annotations") {
        match text.split_once('=').filter(|(key, _)| !key.is_empty()) {
            Some((key, value)) => _ = annotations.insert(key.to_owned(), json!(value)),
            None => invalid.push(text),
        }
    }
    if invalid.is_empty() {
        Ok(annotations)
    } else {
        Err(error!("invalid annotations format: {}", invalid.join(", ")))
    }
}

fn labels(kubectl: &Kubectl) -> Result<Value> {
    let given = parse_labels(kubectl.flags.string("labels"))?;
    Ok(if given.is_null() { json!({"run": kubectl.operands[0]}) } else { given })
}

async fn expose(kubectl: &Kubectl, printer: &Printer<'_>) -> Result<Value> {
    let (port, labels) = (port(kubectl)?, labels(kubectl)?);
    let own_labels = parse_labels(kubectl.flags.string("labels"))?;
    let service = json!({
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": kubectl.operands[0], "labels": own_labels},
        "spec": {"selector": labels, "ports": [{"protocol": "TCP", "port": port, "targetPort": port}]},
    });
    let service = create(kubectl, typed(&service)?).await?;
    printer.print(&service, "created").await?;
    if kubectl.flags.string("output") == "yaml" {
        kubectl.println("---").await;
    }
    Ok(service)
}

/// Returns the path at which a Pod or a Service is created.
fn collection_path(kubectl: &Kubectl, object: &Value) -> Result<String> {
    Ok(format!("/api/v1/namespaces/{}/{}s", kubectl.namespace()?, object["kind"].text().to_lowercase()))
}

async fn create(kubectl: &Kubectl, mut object: Value) -> Result<Value> {
    kubectl.record(&mut object);
    if kubectl.dry_run() == DryRun::Client {
        if kubectl.has_explicit_namespace() {
            object["metadata"]["namespace"] = json!(kubectl.namespace()?);
        }
        return typed(&object);
    }
    let object = with_saved_config(kubectl, object)?;
    typed(&kubectl.post(collection_path(kubectl, &object)?, &object).write_options().json().await?)
}

async fn remove(kubectl: &Kubectl, object: &Value) -> Result {
    let path = format!("{}/{}", collection_path(kubectl, object)?, object.name());
    let is_deleted = kubectl.get(&path).optional().await?.is_some()
        && kubectl.delete(&path, &json!({"propagationPolicy": "Background"})).optional().await?.is_some();
    if is_deleted && !kubectl.flags.bool("quiet") {
        let (kind, name, namespace) =
            (object["kind"].text().to_lowercase(), object.name(), object.namespace());
        kubectl.println(format!("{kind} {name:?} deleted from {namespace} namespace")).await;
    }
    Ok(())
}

/// Shows the container's output. Unless the container restarts, its exit code becomes kubectl's.
async fn run_attached(kubectl: &Kubectl, pod: &Value) -> Result {
    let timeout = containers::timeout(kubectl)?;
    let wait_for = |is_done| kubectl.within(timeout, containers::wait_for(kubectl, pod, is_done));
    let started = wait_for(|pod| pod.has_ended() || containers::ready_since(pod).is_some());
    let started = started.await.ok_or(TIMED_OUT)??;
    let earlier = match logs::read(kubectl, &started, "").await {
        Err(error) if !started.has_ended() => {
            kubectl.eprintln(format!("warning: couldn't fetch pre-attach logs: {error}")).await;
            Default::default()
        }
        log => log?,
    };
    kubectl.print(&earlier).await;
    if !started.has_ended() {
        attach::attach_or_print_log(kubectl, &started, "", earlier.len()).await?;
    }
    let ended = match kubectl.flags.string("restart") {
        "Never" if !kubectl.flags.bool("leave-stdin-open") => wait_for(PodPhase::has_ended),
        "OnFailure" if !kubectl.flags.bool("leave-stdin-open") => wait_for(|pod| pod.phase() == "Succeeded"),
        _ => return Ok(()),
    };
    outcome(&ended.await.ok_or(TIMED_OUT)??)
}

fn outcome(pod: &Value) -> Result {
    let end = &pod["status"]["containerStatuses"][0]["state"]["terminated"];
    let name = format!("pod {}/{}", pod.namespace(), pod.name());
    match i32::try_from(end["exitCode"].integer()) {
        _ if pod.phase() == "Succeeded" => Ok(()),
        Ok(0) | Err(_) => Err(error!("{name} failed with unknown exit code")),
        Ok(code) => {
            let text = format!("{name} terminated ({})\n{}", end["reason"].text(), end["message"].text());
            Err(Error::Exit { text, code })
        }
    }
}
