//! `crictl`: the client of the container runtime.
//!
//! - `containers`: `ps`, `inspect`, `logs`, `exec`, `stop` and `rm`. `pods`: sandboxes. `images`: images.
//! - `output`: tables.

mod containers;
mod images;
mod output;
mod pods;

use super::super::kubelet_config::check_runtime_endpoint;
use super::outcome::{ProgramResult, failure, refuse_in_preview};
use crate::machine::Machine;
use labkit_flags::{ErrorKind, Flag, FlagError, FlagSet, Operands, Spelling, Syntax};
use labkit_gaps::Gap;
use labkit_shell::Call;

const USAGE: &str = "\
Usage: crictl [--runtime-endpoint URL] COMMAND
       crictl ps [-a] [-q] [--name NAME] [--pod ID] [--id ID] [--state STATE]
       crictl pods [-q] [--name NAME] [--namespace NAMESPACE] [--label KEY=VALUE]
       crictl images [-q] [NAME]
       crictl inspect [-o json] ID...
       crictl logs [--tail N] ID
       crictl exec [-i] [-t] ID COMMAND...
       crictl stop [--timeout SECONDS] ID...
       crictl rm [-a] [-f] ID...";

const ENDPOINT: Flag = Flag::value("runtime-endpoint").letter('r');
const QUIET: Flag = Flag::switch("quiet").letter('q');
const ALL: Flag = Flag::switch("all").letter('a');
const NAME: Flag = Flag::value("name");

pub(super) async fn run(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let io = &call.io;
    let global = FlagSet { syntax: Syntax::Pflag, operands: Operands::Trailing, flags: vec![ENDPOINT] };
    let global = global.parse(call.arguments()).or_else(|error| failure(1, unsupported(&error.word)))?;
    let endpoint = global.value(ENDPOINT.name);
    let Some((verb, arguments)) = global.operands.split_first() else { return failure(1, USAGE) };
    let file = machine.read_file("/etc/crictl.yaml").unwrap_or_default();
    let config: serde_json::Value = serde_yaml::from_str(&file)
        .or_else(|why| failure(1, format!("FATA[0000] load config file: yaml: {why}")))?;
    if let Some(Err(why)) = endpoint.or(config["runtime-endpoint"].as_str()).map(check_runtime_endpoint) {
        return failure(1, format!("FATA[0000] {why}"));
    }
    if let Some(why) = machine.runtime_error() {
        return failure(1, format!("FATA[0000] validate service connection: {why}"));
    }
    let Some(flag_set) = flag_set(verb) else { return failure(1, unsupported(verb)) };
    let options = flag_set.parse(arguments).or_else(|error| failure(1, flag_error(&error)))?;
    let text = match verb.as_str() {
        "ps" | "pods" if !options.operands.is_empty() => {
            return failure(1, USAGE);
        }
        "logs" | "images" | "image" | "img" if options.operands.len() > 1 => return failure(1, USAGE),
        "inspect" if let Some(format) = options.value("output").filter(|format| *format != "json") => {
            return failure(1, Gap::feature(format!("`crictl inspect -o {format}`")).message());
        }
        "ps" => containers::list(machine, &options)?,
        "pods" => pods::list(machine, &options)?,
        "images" | "image" | "img" => images::list(machine, &options)?,
        _ if options.operands.is_empty() && !options.is_on("all") => return failure(1, "ID cannot be empty"),
        "inspect" => containers::inspect(machine, &options)?,
        "logs" => containers::logs(machine, &options)?,
        _ if let Err(refusal) = refuse_in_preview(call, verb) => return Err(refusal),
        "exec" => return containers::exec(machine, &options, &options.operands[1..], call.context, io).await,
        "stop" => return containers::stop(machine, &options, io).await,
        _ => return containers::remove(machine, &options, io).await,
    };
    io.stdout.write(text).await?;
    Ok(0)
}

/// Returns the flags of a command, or `None` if labkit does not have the command.
fn flag_set(verb: &str) -> Option<FlagSet> {
    let flags = match verb {
        "ps" => vec![
            ALL,
            QUIET,
            NAME,
            Flag::value("pod").letter('p'),
            Flag::value("id"),
            Flag::value("state").letter('s'),
        ],
        "pods" => vec![QUIET, NAME, Flag::value("namespace"), Flag::value("label")],
        "images" | "image" | "img" => vec![QUIET],
        "inspect" => vec![Flag::value("output").letter('o')],
        "logs" => vec![Flag::value("tail")],
        "exec" => vec![Flag::switch("interactive").letter('i'), Flag::switch("tty").letter('t')],
        "stop" => vec![Flag::value("timeout").letter('t')],
        "rm" => vec![ALL, Flag::switch("force").letter('f')],
        _ => return None,
    };
    // The words after the id of `exec` belong to its command.
    let operands = if verb == "exec" { Operands::Trailing } else { Operands::Interspersed };
    Some(FlagSet { syntax: Syntax::Pflag, operands, flags })
}

/// crictl combines letters like pflag, but has the messages of Go's `flag`.
fn flag_error(error: &FlagError) -> String {
    let flag = match error.kind {
        ErrorKind::Unknown(Spelling::Letter { letter, .. })
        | ErrorKind::MissingValue(Spelling::Letter { letter, .. }) => format!("-{letter}"),
        _ => error.word.clone(),
    };
    match error.kind {
        ErrorKind::MissingValue(_) => format!("flag needs an argument: {flag}"),
        _ => {
            Gap::Option { program: "crictl".to_owned(), option: flag.to_string() }.report();
            format!("flag provided but not defined: {flag}\n{USAGE}")
        }
    }
}

fn unsupported(word: &str) -> String {
    format!("{}\n{USAGE}", Gap::feature(format!("`crictl {word}`")).message())
}
