//! `labkit skeleton`: writes the file that a program starts from, and the types for editors.

use std::path::Path;

use clap::Args;
use labkit_cluster::programs::TYPES;
use labkit_live::programs::{EXAMPLE, TYPES_FILE, example, file_of, new_name};
use labkit_live::protocol::replies::Programs;
use labkit_live::protocol::requests;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::text;
use serde_json::json;

use crate::arguments::LabSelector;
use crate::host::CommandHost;

#[derive(Debug, Args)]
pub struct SkeletonArguments {
    /// The name of the program, or the file of its skeleton in another language [default: the lab's only program].
    pub program: Option<String>,
    /// Print the skeleton instead of writing files.
    #[arg(long)]
    pub print: bool,
    /// Use the version of your program that is running instead of the skeleton.
    #[arg(long)]
    pub running: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, host: &dyn CommandHost, arguments: &SkeletonArguments) -> Outcome {
    let lab = &*host.cluster(&arguments.selector);
    let programs = lab.ask(requests::Programs {}).await?;
    let wanted = arguments.program.as_deref();
    if let Some((file, source)) = wanted.and_then(|file| programs.command_files.get_key_value(file)) {
        return write_for_command(screen, host, file, source, arguments.print);
    }
    let (name, source) =
        if arguments.running { select_running(&programs, wanted)? } else { select(&programs, wanted)? };
    let file = file_of(&name);
    let is_written = !arguments.print && write_with_types(host, Path::new(&file), &source)?;
    if screen.json {
        screen.print_json(&json!({"name": name, "file": file, "written": is_written, "source": source}));
    } else if arguments.print {
        screen.print(&source);
    } else if is_written {
        screen.print_prose(text!("Wrote {file}, and {TYPES_FILE} for your editor. Next: labkit load {file}"));
    } else {
        screen.print_prose(text!(
            "Kept your own {file}. To see the skeleton, run labkit skeleton {name} --print"
        ));
    }
    Ok(Exit::Passed)
}

fn write_for_command(
    screen: &Screen,
    host: &dyn CommandHost,
    file: &str,
    source: &str,
    prints: bool,
) -> Outcome {
    let is_written = !prints && write(host, Path::new(file), source)?;
    if screen.json {
        screen.print_json(&json!({"file": file, "written": is_written, "source": source}));
    } else if prints {
        screen.print(source);
    } else if is_written {
        screen.print_prose(text!(
            "Wrote {file}. To test it, run labkit trial -- COMMAND, as the lab's page describes."
        ));
    } else {
        screen.print_prose(text!(
            "Kept your own {file}. To see the skeleton, run labkit skeleton {name} --print",
            name = file
        ));
    }
    Ok(Exit::Passed)
}

/// Returns the name of the program and its skeleton.
fn select(programs: &Programs, wanted: Option<&str>) -> Result<(String, String), Failure> {
    if !programs.has_tasks {
        let name = new_name(wanted.unwrap_or(EXAMPLE))?;
        let source = example(&name);
        return Ok((name, source));
    }
    let name = programs.select(wanted)?;
    match programs.skeletons.get(&name) {
        Some(source) => Ok((name, source.clone())),
        None => Err(Failure::usage(text!("the program {name} has no skeleton"))
            .next(text!("labkit task shows the current task"))),
    }
}

fn select_running(programs: &Programs, wanted: Option<&str>) -> Result<(String, String), Failure> {
    let name = programs.select(wanted)?;
    match programs.sources.get(&name) {
        Some(source) => Ok((name, source.clone())),
        None => Err(Failure::usage(text!("no version of {name} is running"))),
    }
}

fn write_with_types(host: &dyn CommandHost, file: &Path, source: &str) -> Result<bool, Failure> {
    host.write_file(Path::new(TYPES_FILE), TYPES)?;
    write(host, file, source)
}

/// Returns false if the file exists with another content, which is kept.
fn write(host: &dyn CommandHost, file: &Path, source: &str) -> Result<bool, Failure> {
    match host.read_file(file, source.len())? {
        Some(present) => Ok(present == source.as_bytes()),
        None => host.write_file(file, source).map(|()| true),
    }
}
