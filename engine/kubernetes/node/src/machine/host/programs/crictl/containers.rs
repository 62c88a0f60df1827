//! The commands of `crictl` for containers.

use std::time::Duration;

use jiff::Timestamp;
use labkit_flags::CommandLine;
use labkit_sim::effects;
use serde_json::{Value, json};

use super::super::outcome::{ProgramError, ProgramResult, failure};
use super::output::{age, pattern, short, table};
use crate::machine::InterventionTarget;
use crate::machine::container::ContainerHandle;
use crate::machine::process::KILLED;
use crate::machine::runtime::{Container, ContainerState, PodId};
use crate::machine::{Machine, digest};
use labkit_shell::{Io, ProcessContext, Stdin};

/// `crictl ps`.
pub(super) fn list(machine: &Machine, options: &CommandLine) -> Result<String, ProgramError> {
    let (name, sandbox) = (pattern(options, "name")?, options.value("pod").unwrap_or_default());
    let (now, state) = (machine.world().clock().now(), machine.inner.state.lock());
    let all = state.pods.values().flat_map(|pod| pod.listed().map(|container| (&pod.id.key, container)));
    let wanted = options.value("state").or((!options.is_on("all")).then_some("running"));
    if let Some(other) =
        wanted.filter(|name| !["created", "exited", "running"].contains(&&*name.to_lowercase()))
    {
        return failure(1, format!("--state should be one of created, running or exited, not {other}"));
    }
    let has_state =
        |container: &Container| wanted.is_none_or(|name| name.eq_ignore_ascii_case(state_name(container)));
    let id = options.value("id").unwrap_or_default();
    let mut found: Vec<_> =
        all.filter(|(_, container)| has_state(container) && container.id.starts_with(id)).collect();
    found.retain(|(_, container)| name.is_match(&container.name) && container.sandbox.starts_with(sandbox));
    found.sort_by(|(_, left), (_, right)| (started(right), &left.id).cmp(&(started(left), &right.id)));
    let rows = found.into_iter().map(|(key, container)| {
        let cells = vec![
            short(&container.id),
            short(&digest(&container.image.to_string())),
            age(started(container).unwrap_or(now), now),
            state_name(container).to_owned(),
            container.name.clone(),
            container.attempt.to_string(),
            short(&container.sandbox),
            key.name.clone(),
            key.namespace.clone(),
        ];
        (container.id.clone(), cells)
    });
    let heads = ["CONTAINER", "IMAGE", "CREATED", "STATE", "NAME", "ATTEMPT", "POD ID", "POD", "NAMESPACE"];
    Ok(table(options, &heads, rows.collect()))
}

pub(super) fn inspect(machine: &Machine, options: &CommandLine) -> Result<String, ProgramError> {
    let found = options.operands.iter().map(|id| with_container(machine, id, details));
    let mut found = found.collect::<Result<Vec<Value>, ProgramError>>()?;
    Ok(format!("{:#}\n", if found.len() == 1 { found.remove(0) } else { Value::Array(found) }))
}

fn details(pod: &PodId, container: &Container) -> Value {
    let time = |at: Option<Timestamp>| at.map_or("0001-01-01T00:00:00Z".to_owned(), |at| at.to_string());
    let (finished, code, reason) = match container.state {
        ContainerState::Exited { finished, code, reason, .. } => (Some(finished), code, reason),
        _ => (None, 0, ""),
    };
    let Container { id, name, attempt, image, settings, .. } = container;
    let mounts = container
        .mounts
        .iter()
        // The runtime's own mounts follow those of the pod's spec.
        .take(settings.mounts.len())
        .map(|mount| json!({"containerPath": mount.path, "readonly": mount.is_read_only}));
    let environment = settings.environment.iter().map(|(name, value)| format!("{name}={value}"));
    let arguments = match container.entrypoint.command.as_slice() {
        [] => vec![container.command_line()],
        words => words.to_vec(),
    };
    json!({
        "info": {
            "pid": if is_running(container) { container.host_id } else { 0 },
            "runtimeSpec": {"process": {
                "args": arguments, "cwd": settings.working_directory, "env": environment.collect::<Vec<_>>(),
                "user": {"gid": settings.credentials.owner.group, "uid": settings.credentials.owner.user},
            }},
            "sandboxID": container.sandbox,
        },
        "status": {
            "exitCode": code,
            "finishedAt": time(finished),
            "id": id,
            "image": {"image": image.to_string()},
            "imageRef": format!("{}@sha256:{}", image.repository, digest(&image.to_string())),
            "labels": {
                "io.kubernetes.container.name": name, "io.kubernetes.pod.name": pod.key.name,
                "io.kubernetes.pod.namespace": pod.key.namespace, "io.kubernetes.pod.uid": pod.uid,
            },
            "metadata": {"attempt": attempt, "name": name},
            "mounts": mounts.collect::<Vec<_>>(),
            "reason": reason,
            "startedAt": time(started(container)),
            "state": format!("CONTAINER_{}", state_name(container).to_uppercase()),
        },
    })
}

pub(super) fn logs(machine: &Machine, options: &CommandLine) -> Result<String, ProgramError> {
    let lines = number(options, "tail")?.map(|lines| lines as usize);
    with_container(machine, &options.operands[0], |_, container| container.log.tail(lines).0)
}

pub(super) async fn exec(
    machine: &Machine,
    options: &CommandLine,
    command: &[String],
    context: &ProcessContext,
    io: &Io,
) -> ProgramResult {
    let (pod, id, name, mut ended) = with_container(machine, &options.operands[0], |pod, container| {
        let Container { id, name, ended, .. } = container;
        (pod.clone(), id.clone(), name.clone(), ended.subscribe())
    })?;
    let failed = |why: &str| failure(1, format!("execing command in container {id}: {why}"));
    if !with_container(machine, &id, |_, container| is_running(container))? {
        return failed("container is not running");
    }
    if options.is_on("tty") && !options.is_on("interactive") {
        return failed("tty=true is specified without interactive");
    }
    let is_terminal = options.is_on("tty") && context.is_terminal;
    let inside =
        ContainerHandle::new(machine, &pod.uid, &id).command_context(is_terminal, context.interrupts.clone());
    let Some(inside) = inside else { return failed("container is not running") };
    machine.record("Exec", &pod.key.to_string(), &name, "");
    machine.note_intervention(command.join(" "), InterventionTarget::Inside(id.clone()));
    let stdin = if options.is_on("interactive") { io.stdin.clone() } else { Stdin::from_bytes(b"") };
    tokio::select! {
        biased;
        _ = async { ended.wait_for(|ended| *ended).await.is_ok() } => Ok(KILLED),
        code = Box::pin(labkit_shell::run(command, inside, Io { stdin, ..io.clone() })) => code.or_else(|why| failed(&why)),
    }
}

pub(super) async fn stop(machine: &Machine, options: &CommandLine, io: &Io) -> ProgramResult {
    let grace = Duration::from_secs(number(options, "timeout")?.unwrap_or_default().into());
    for given in &options.operands {
        let (pod, id) = with_container(machine, given, |pod, container| (pod.clone(), container.id.clone()))?;
        machine.note_intervention("crictl stop".to_owned(), InterventionTarget::Container(id.clone()));
        machine.stop_container(&pod, &id, grace).await;
        io.stdout.write(format!("{given}\n")).await?;
    }
    Ok(0)
}

/// `crictl rm`. With `-a`, running containers are skipped unless there is `-f`.
pub(super) async fn remove(machine: &Machine, options: &CommandLine, io: &Io) -> ProgramResult {
    let mut ids = options.operands.clone();
    if options.is_on("all") {
        let state = machine.inner.state.lock();
        let all = state.pods.values().flat_map(|pod| pod.listed());
        ids =
            all.filter(|one| options.is_on("force") || !is_running(one)).map(|one| one.id.clone()).collect();
    }
    for given in &ids {
        let (pod, id, name, runs) = with_container(machine, given, |pod, container| {
            (pod.clone(), container.id.clone(), container.name.clone(), is_running(container))
        })?;
        if runs && !options.is_on("force") {
            return failure(1, format!("container {given:?} is running, please stop it first"));
        }
        if runs {
            machine.note_intervention("crictl rm -f".to_owned(), InterventionTarget::Container(id.clone()));
        }
        machine.stop_container(&pod, &id, Duration::ZERO).await;
        let record = machine.record("RemoveContainer", &pod.key.to_string(), &name, "");
        {
            let mut state = machine.inner.state.lock();
            if let Some(container) = state.container(&pod.uid, &id) {
                effects::note_change();
                container.is_removed = true;
            }
            state.update_log_files(machine.world().clock().now());
            state.notify(&pod.uid, Some(record));
        }
        io.stdout.write(format!("{given}\n")).await?;
    }
    Ok(0)
}

/// Reads the only container whose id begins with `id`.
fn with_container<T>(
    machine: &Machine,
    id: &str,
    read: impl FnOnce(&PodId, &Container) -> T,
) -> Result<T, ProgramError> {
    let state = machine.inner.state.lock();
    let all = state.pods.values().flat_map(|pod| pod.listed().map(|container| (&pod.id, container)));
    let mut found = all.filter(|(_, container)| container.id.starts_with(id));
    match (found.next(), found.next()) {
        _ if id.is_empty() => failure(1, "ID cannot be empty"),
        (Some((pod, container)), None) => Ok(read(pod, container)),
        (Some(_), Some(_)) => failure(1, format!("multiple IDs found with provided prefix: {id}")),
        (None, _) => failure(1, format!("could not find container {id:?}: not found")),
    }
}

fn number(options: &CommandLine, name: &str) -> Result<Option<u32>, ProgramError> {
    options
        .value(name)
        .map(str::parse)
        .transpose()
        .or_else(|_| failure(1, format!("--{name} needs a number")))
}

fn is_running(container: &Container) -> bool {
    matches!(container.state, ContainerState::Running { .. })
}

fn started(container: &Container) -> Option<Timestamp> {
    match container.state {
        ContainerState::Created => None,
        ContainerState::Running { started } | ContainerState::Exited { started, .. } => Some(started),
    }
}

fn state_name(container: &Container) -> &'static str {
    match container.state {
        ContainerState::Created => "Created",
        ContainerState::Running { .. } => "Running",
        ContainerState::Exited { .. } => "Exited",
    }
}
