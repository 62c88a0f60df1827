//! `ps`, `pgrep` and `pidof` on the machine: the processes of all containers, and those of the node. Counterpart: procps.

use jiff::Timestamp;
use labkit_api::Quantity;
use labkit_gaps::Gap;
use regex::Regex;

use super::super::journal::CONTAINERD;
use super::outcome::{ProgramResult, failure, options};
use crate::machine::Machine;
use crate::usage::cpu_nanoseconds_used;
use labkit_shell::Call;

/// Id of the first process of every machine.
const INIT: u32 = 1;
/// Linux keeps this many bytes of the name of a program.
pub(super) const NAME_MAX: usize = 15;

pub(super) struct HostProcess {
    pub id: u32,
    pub started: Timestamp,
    pub command: String,
    cpu_milli: i128,
    memory_bytes: i128,
}

impl HostProcess {
    pub fn program(&self) -> &str {
        self.command.split(' ').next().and_then(|path| path.rsplit('/').next()).unwrap_or_default()
    }
}

/// Runs `pgrep [-aflx] PATTERN`.
pub(super) async fn pgrep(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let flags =
        [("a", "list-full", false), ("f", "full", false), ("l", "list-name", false), ("x", "exact", false)];
    let options = options(&flags, call, 1)?;
    let Some(text) = options.operands.first() else {
        return failure(2, "pgrep: no matching criteria specified");
    };
    let pattern = Regex::new(&if options.has("x") { format!("^(?:{text})$") } else { text.clone() })
        .or_else(|_| failure(2, format!("pgrep: bad regex '{text}'")))?;
    let mut code = 1;
    for process in host_processes(machine) {
        let (id, name) = (process.id, format!("{:.NAME_MAX$}", process.program()));
        if pattern.is_match(if options.has("f") { &process.command } else { &name }) {
            let shown =
                if options.has("a") { Some(process.command) } else { options.has("l").then_some(name) };
            call.print(shown.map_or(format!("{id}\n"), |shown| format!("{id} {shown}\n"))).await?;
            code = 0;
        }
    }
    Ok(code)
}

/// Runs `pidof NAME...`.
pub(super) async fn pidof(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let (names, processes) = (options(&[], call, usize::MAX)?.operands, host_processes(machine));
    let found = processes.iter().rev().filter(|process| names.iter().any(|name| name == process.program()));
    let ids: Vec<String> = found.map(|process| process.id.to_string()).collect();
    if !ids.is_empty() {
        call.print(ids.join(" ") + "\n").await?;
    }
    Ok(i32::from(ids.is_empty()))
}

/// Runs `ps`, `ps -ef` or `ps aux`.
pub(super) async fn run(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let (arguments, io) = (call.arguments(), &call.io);
    let letters: String = arguments.iter().flat_map(|word| word.trim_start_matches('-').chars()).collect();
    let is_known =
        |word: &&String| word.trim_start_matches('-').chars().all(|letter| "aAuxefw".contains(letter));
    if arguments.iter().any(|word| !is_known(&word)) {
        return failure(1, Gap::only("ps", "`ps aux`, `ps -ef`").message());
    }
    let has_usage = letters.contains('u');
    let mut text = if has_usage {
        "USER         PID %CPU %MEM    RSS STAT START   TIME COMMAND\n".to_owned()
    } else {
        "UID          PID STIME     TIME CMD\n".to_owned()
    };
    let capacity = Quantity::parse(&machine.config().memory).unwrap_or_default().value().max(1);
    for process in host_processes(machine) {
        let HostProcess { id, started, command, cpu_milli, memory_bytes } = process;
        let start = started.strftime("%H:%M");
        let now = machine.world().clock().now();
        let cpu_seconds = cpu_nanoseconds_used(cpu_milli, started, now) / 1_000_000_000;
        let time = format!("{}:{:02}", cpu_seconds / 60, cpu_seconds % 60);
        let line = if has_usage {
            format!(
                "root     {id:>7} {:>4.1} {:>4.1} {:>6} Ssl  {start:<5} {time:>6} {command}\n",
                cpu_milli as f64 / 10.0,
                memory_bytes as f64 * 100.0 / capacity as f64,
                memory_bytes >> 10,
            )
        } else {
            format!("root     {id:>7} {start} {time:>8} {command}\n")
        };
        text.push_str(&line);
    }
    io.stdout.write(text).await?;
    Ok(0)
}

/// Returns the processes of the node and of its containers, by their id.
pub(super) fn host_processes(machine: &Machine) -> Vec<HostProcess> {
    let kubelet = machine.has_kubelet().then(|| machine.inner.journal.kubelet_id());
    let kubelet_command = machine.kubelet_command().join(" ");
    let state = machine.inner.state.lock();
    let own = |id, command: &str, cpu_milli, memory_mib: i128| HostProcess {
        id,
        started: state.booted,
        command: command.to_owned(),
        cpu_milli,
        memory_bytes: memory_mib << 20,
    };
    let mut processes = vec![own(INIT, "/sbin/init", 0, 12), own(CONTAINERD, "/usr/bin/containerd", 20, 60)];
    processes.extend(kubelet.map(|id| own(id, &kubelet_command, 30, 90)));
    for pod in state.pods.values() {
        processes.extend(pod.running().map(|(container, started)| HostProcess {
            id: container.host_id,
            started,
            command: container.command_line(),
            cpu_milli: container.entrypoint.uses.cpu_milli(),
            memory_bytes: container.entrypoint.uses.memory_bytes(),
        }));
    }
    processes.sort_by_key(|process| process.id);
    processes
}
