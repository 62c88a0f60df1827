//! `crictl`: the client of the container runtime.
//!
//! - `containers`: `ps`, `inspect`, `logs`, `exec`, `stop` and `rm`. `pods`: sandboxes. `images`: images.
//! - `output`: tables.

mod containers;
mod images;
mod output;
mod pods;

use super::super::kubelet_config::check_runtime_endpoint;
use super::outcome::{ProgramResult, failure};
use crate::machine::Machine;
use labkit_shell::{Call, OptionError, OptionSpec, Options};

const USAGE: &str = "\
labkit: crictl supports only these commands and flags.
Usage: crictl [--runtime-endpoint URL] COMMAND
       crictl ps [-a] [-q] [--name NAME] [--pod ID] [--id ID] [--state STATE]
       crictl pods [-q] [--name NAME] [--namespace NAMESPACE] [--label KEY=VALUE]
       crictl images [-q] [NAME]
       crictl inspect [-o json] ID...
       crictl logs [--tail N] ID
       crictl exec [-i] [-t] ID COMMAND...
       crictl stop [--timeout SECONDS] ID...
       crictl rm [-a] [-f] ID...";

const QUIET: OptionSpec = ("q", "quiet", false);
const ALL: OptionSpec = ("a", "all", false);
const NAME: OptionSpec = ("", "name", true);

pub(super) async fn run(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let (arguments, context, io) = (call.arguments(), call.context, &call.io);
    let (endpoint, arguments) = match arguments {
        [flag, url, rest @ ..] if flag == "-r" || flag == "--runtime-endpoint" => (Some(url.as_str()), rest),
        [flag, rest @ ..] if let Some(url) = flag.strip_prefix("--runtime-endpoint=") => (Some(url), rest),
        all => (None, all),
    };
    let Some((verb, arguments)) = arguments.split_first() else { return failure(1, USAGE) };
    let file = machine.read_file("/etc/crictl.yaml").unwrap_or_default();
    let config: serde_json::Value = serde_yaml::from_str(&file)
        .or_else(|why| failure(1, format!("FATA[0000] load config file: yaml: {why}")))?;
    if let Some(Err(why)) = endpoint.or(config["runtime-endpoint"].as_str()).map(check_runtime_endpoint) {
        return failure(1, format!("FATA[0000] {why}"));
    }
    if let Some(why) = machine.runtime_error() {
        return failure(1, format!("FATA[0000] validate service connection: {why}"));
    }
    let specs: &[OptionSpec] = match verb.as_str() {
        "ps" => &[ALL, QUIET, NAME, ("p", "pod", true), ("", "id", true), ("s", "state", true)],
        "pods" => &[QUIET, NAME, ("", "namespace", true), ("", "label", true)],
        "images" | "image" | "img" => &[QUIET],
        "inspect" => &[("o", "output", true)],
        "logs" => &[("", "tail", true)],
        "exec" => &[("i", "interactive", false), ("t", "tty", false)],
        "stop" => &[("t", "timeout", true)],
        "rm" => &[ALL, ("f", "force", false)],
        _ => return failure(1, format!("labkit: `crictl {verb}` is not supported.\n{USAGE}")),
    };
    // The words after the id of `exec` belong to its command.
    let id = arguments.iter().position(|word| !word.starts_with('-')).filter(|_| verb == "exec");
    let (own, command) = arguments.split_at(id.map_or(arguments.len(), |id| id + 1));
    let options = Options::parse(specs, own).or_else(|error| match error {
        OptionError::Unknown(flag) => failure(1, format!("flag provided but not defined: {flag}\n{USAGE}")),
        OptionError::ValueMissing(flag) => failure(1, format!("flag needs an argument: {flag}")),
    })?;
    let text = match verb.as_str() {
        "ps" | "pods" if !options.operands.is_empty() => {
            return failure(1, USAGE);
        }
        "logs" | "images" | "image" | "img" if options.operands.len() > 1 => return failure(1, USAGE),
        "inspect" if let Some(format) = options.value("o").filter(|format| *format != "json") => {
            return failure(1, format!("labkit: `crictl inspect` has only the format json, not {format}"));
        }
        "ps" => containers::list(machine, &options)?,
        "pods" => pods::list(machine, &options)?,
        "images" | "image" | "img" => images::list(machine, &options)?,
        _ if options.operands.is_empty() && !options.has("a") => return failure(1, "ID cannot be empty"),
        "inspect" => containers::inspect(machine, &options)?,
        "logs" => containers::logs(machine, &options)?,
        "exec" => return containers::exec(machine, &options, command, context, io).await,
        "stop" => return containers::stop(machine, &options, io).await,
        _ => return containers::remove(machine, &options, io).await,
    };
    io.stdout.write(text).await?;
    Ok(0)
}
