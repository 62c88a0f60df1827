//! `systemctl` and `service`: show, start and stop the kubelet and containerd, and enable and reload the kubelet's unit.

use std::fmt::Write as _;
use std::time::Duration;

use labkit_api::duration::human_duration;
use labkit_gaps::Gap;
use labkit_shell::{Call, OptionSpec, Options};
use labkit_sim::{ComponentState, effects};
use labkit_text::text;

use super::super::journal::CONTAINERD;
use super::outcome::{ProgramResult, failure, refuse_in_preview};
use crate::machine::{InterventionTarget, Machine};
use crate::plugin::Plugin;

const UNITS: &str = "/etc/systemd/system";
/// The directory of units that packages install.
const PACKAGE_UNITS: &str = "/lib/systemd/system";
const CHANGED: &str = "Warning: The unit file, source configuration file or drop-ins of kubelet.service changed on disk. \
                       Run 'systemctl daemon-reload' to reload units.\n";
const VERBS: &str =
    "status, is-active, is-enabled, cat, start, stop, restart, enable, disable, daemon-reload";
/// No line is shortened, and there is no pager, so `--full` and `--no-pager` change nothing.
const OPTIONS: &[OptionSpec] = &[
    ("l", "full", false),
    ("n", "lines", true),
    ("q", "quiet", false),
    ("", "no-pager", false),
    ("", "now", false),
];
/// Number of log lines in `systemctl status`.
const LOG_LINES: usize = 10;

/// What the options ask for.
#[derive(Clone, Copy)]
struct Settings {
    lines: usize,
    is_quiet: bool,
}

/// Runs `systemctl VERB UNIT...`.
pub(super) async fn run(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let options = Options::parse("systemctl", OPTIONS, call.arguments())
        .or_else(|error| failure(1, format!("systemctl: {}", error.getopt_message())))?;
    let lines = options.value("n").map_or(Ok(LOG_LINES), |lines| {
        lines.parse().or_else(|_| failure(1, format!("Failed to parse lines '{lines}'")))
    })?;
    let settings = Settings { lines, is_quiet: options.has("q") };
    let operands: Vec<&str> = options.operands.iter().map(|word| &word[..]).collect();
    let (verb, units) = match operands[..] {
        [verb @ ("daemon-reload" | "daemon-reexec")] => {
            refuse_in_preview(call, verb)?;
            if machine.needs_reload() {
                effects::note_change();
            }
            machine.reload_units();
            return Ok(0);
        }
        [verb, _, ..] => (verb, &operands[1..]),
        [verb] if verb != "status" && VERBS.split(", ").any(|known| known == verb) => {
            return failure(1, "Too few arguments.");
        }
        ["status"] => return failure(1, Gap::feature("`systemctl status` without a unit").message()),
        _ => return failure(1, Gap::only("systemctl", VERBS).message()),
    };
    let mut code = 0;
    for unit in units {
        code = code.max(act(machine, call, (verb, unit), settings).await?);
        if options.has("now") && ["enable", "disable"].contains(&verb) {
            let verb = if verb == "enable" { "start" } else { "stop" };
            code = code.max(act(machine, call, (verb, unit), settings).await?);
        }
    }
    Ok(code)
}

/// Runs `service UNIT VERB`.
pub(super) async fn service(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    match call.arguments() {
        [unit, verb] if ["status", "start", "stop", "restart"].contains(&verb.as_str()) => {
            act(machine, call, (verb, unit), Settings { lines: LOG_LINES, is_quiet: false }).await
        }
        _ => failure(1, "Usage: service UNIT status|start|stop|restart"),
    }
}

async fn act(
    machine: &Machine,
    call: &Call<'_>,
    (verb, unit): (&str, &str),
    settings: Settings,
) -> ProgramResult {
    machine.load_units();
    let (name, io) = (unit.trim_end_matches(".service"), &call.io);
    let unit = if name.contains('.') { name.to_owned() } else { format!("{name}.service") };
    let (is_runtime, is_kubelet) = (name == "containerd", name == "kubelet");
    let exists = is_runtime || call.files().list(UNITS).is_ok_and(|units| units.contains(&unit));
    let state = match name {
        "containerd" if machine.plugin_state(Plugin::Cri) != Some(ComponentState::Killed) => "active",
        "kubelet" if machine.has_kubelet() => "active",
        "kubelet" if machine.wants_kubelet() => "activating",
        _ => "inactive",
    };
    if is_kubelet && !verb.starts_with("is-") && machine.needs_reload() {
        io.stderr.write(CHANGED).await?;
    }
    if !exists && !is_kubelet {
        Gap::Path { path: format!("{PACKAGE_UNITS}/{unit}") }.report();
    }
    let active_code = if state == "active" { 0 } else { 3 };
    let (text, code) = match verb {
        "cat" => {
            let path = format!("{UNITS}/{unit}");
            let Ok(text) = machine.read_file(&path) else {
                return failure(1, format!("No files found for {unit}."));
            };
            let files = if is_kubelet { machine.unit_on_disk() } else { vec![(path, text)] };
            (Vec::from_iter(files.iter().map(|(path, text)| format!("# {path}\n{text}"))).join("\n"), 0)
        }
        "is-active" => (format!("{state}\n"), active_code),
        "is-enabled" if is_enabled(machine, name) => ("enabled\n".to_owned(), 0),
        "is-enabled" => (if exists { "disabled\n" } else { "not-found\n" }.to_owned(), 1),
        "status" if !exists => return failure(4, format!("Unit {unit} could not be found.")),
        "status" => (status(machine, name, state, settings.lines), active_code),
        _ if let Err(refusal) = refuse_in_preview(call, verb) => return Err(refusal),
        "start" | "stop" | "restart" | "enable" | "disable" if !exists => {
            return failure(5, format!("Failed to {verb} {unit}: Unit {unit} not found."));
        }
        "start" if is_runtime && state == "active" => return Ok(0),
        "start" | "stop" | "restart" if is_runtime && machine.plugin_state(Plugin::Cri).is_some() => {
            return control_runtime(machine, verb, state).await;
        }
        // Containers outlive containerd, so a restart changes nothing that could be seen.
        "restart" if is_runtime => return Ok(0),
        "stop" if is_runtime => {
            let text = text!("containerd can be stopped only on workers that have the node plugin `cri`");
            return failure(1, Gap::Difference(text).message());
        }
        "start" | "stop" | "restart" if is_kubelet => {
            return control_kubelet(machine, call, verb, state).await;
        }
        "start" | "stop" | "restart" => {
            let why = Gap::only(format!("systemctl {verb}"), "kubelet.service, containerd.service").message();
            return failure(1, format!("Failed to {verb} {unit}: {why}"));
        }
        "enable" if is_runtime => return Ok(0),
        "enable" | "disable" if is_kubelet => return set_enabled(machine, call, verb).await,
        _ => return failure(1, Gap::feature(format!("`systemctl {verb} {name}`")).message()),
    };
    if !(settings.is_quiet && verb.starts_with("is-")) {
        io.stdout.write(text).await?;
    }
    Ok(code)
}

fn is_enabled(machine: &Machine, name: &str) -> bool {
    name == "containerd" || (name == "kubelet" && machine.is_kubelet_enabled())
}

/// Enables or disables the kubelet.
async fn set_enabled(machine: &Machine, call: &Call<'_>, verb: &str) -> ProgramResult {
    let is_disabled = verb == "disable";
    let was_disabled = std::mem::replace(&mut machine.kubelet_unit().is_disabled, is_disabled);
    if is_disabled != was_disabled {
        effects::note_change();
    }
    let link = format!("{UNITS}/multi-user.target.wants/kubelet.service");
    if is_disabled && !was_disabled {
        call.io.stderr.write(format!("Removed \"{link}\".\n")).await?;
    } else if was_disabled && !is_disabled {
        call.io.stderr.write(format!("Created symlink {link} → {UNITS}/kubelet.service.\n")).await?;
    }
    Ok(0)
}

async fn control_runtime(machine: &Machine, verb: &str, state: &str) -> ProgramResult {
    let Some(cluster) = machine.cluster() else { return Ok(1) };
    let node = &machine.config().name;
    if state == "active" {
        cluster.stop_runtime(node).await;
    }
    if verb != "stop" {
        cluster.start_runtime(node).await;
    }
    Ok(0)
}

async fn control_kubelet(machine: &Machine, call: &Call<'_>, verb: &str, state: &str) -> ProgramResult {
    let Some(cluster) = machine.cluster() else { return Ok(1) };
    let bad_setting = machine.kubelet_unit().bad_setting();
    if let Some(why) = bad_setting.filter(|_| verb != "stop") {
        machine.log_kubelet_unit(why);
        return failure(
            1,
            format!(
                "Failed to {verb} kubelet.service: Unit kubelet.service has a bad unit file setting.\n\
                 See system logs and 'systemctl status kubelet.service' for details."
            ),
        );
    }
    machine.note_intervention(
        format!("systemctl {verb} kubelet"),
        InterventionTarget::Kubelet { is_stopped: verb == "stop" },
    );
    if (verb, state) != ("start", "active") {
        let node = &machine.config().name;
        if state != "inactive" {
            cluster.stop_kubelet(node).await;
        }
        if verb != "stop" {
            cluster.start_kubelet(node).await;
            // Nobody reads the journal of a kubelet that seems to work.
            let gaps = machine.kubelet_unit().gaps.clone();
            for gap in gaps {
                call.io.stderr.write(gap.message() + "\n").await?;
            }
        }
    }
    Ok(0)
}

fn status(machine: &Machine, name: &str, state: &str, lines: usize) -> String {
    let (is_runtime, unit) = (name == "containerd", format!("{name}.service"));
    let kubelet = if name == "kubelet" { machine.kubelet_unit().clone() } else { Default::default() };
    let directory = if is_runtime { PACKAGE_UNITS } else { UNITS };
    let mark = if state == "inactive" { '○' } else { '●' };
    let enabled = if is_enabled(machine, name) { "enabled" } else { "disabled" };
    let mut text = format!("{mark} {unit}\n     Loaded: loaded ({directory}/{unit}; {enabled})\n");
    for (index, (path, _)) in kubelet.files.iter().enumerate().skip(1) {
        let (directory, file) = path.rsplit_once('/').unwrap_or_default();
        let label = if index == 1 { "Drop-In:" } else { "" };
        let _ = writeln!(text, "{label:>12} {directory}\n             └─{file}");
    }
    let journal = &machine.inner.journal;
    let log = journal.read(0, Some(name), Some(lines)).0;
    if state == "inactive" {
        return text + "     Active: inactive (dead)\n";
    }
    let (since, id) = if is_runtime {
        (machine.inner.state.lock().booted, CONTAINERD)
    } else {
        (journal.kubelet_since(), journal.kubelet_id())
    };
    if let Some(error) = &kubelet.failure {
        let _ = writeln!(text, "     Active: activating (auto-restart) (Result: {})", error.result());
        if let Some(status) = error.status() {
            let command = kubelet.command.join(" ");
            let _ = writeln!(text, "    Process: {id} ExecStart={command} (code=exited, status={status})");
        }
    } else {
        let age = Duration::try_from(machine.world().clock().now().duration_since(since)).unwrap_or_default();
        let (since, age) = (since.strftime("%a %F %T UTC"), human_duration(age));
        let _ = writeln!(
            text,
            "     Active: active (running) since {since}; {age} ago\n   Main PID: {id} ({name})"
        );
    }
    text + "\n" + &log
}
