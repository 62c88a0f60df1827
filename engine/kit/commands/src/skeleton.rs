//! `labkit skeleton`: writes the file that a program starts from, and the types for editors.

use std::path::Path;

use clap::Args;
use labkit_cluster::programs::TYPES;
use labkit_live::programs::{EXAMPLE, TYPES_FILE, example, file_of, new_name};
use labkit_live::protocol::replies::Programs;
use labkit_live::protocol::requests;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::{Text, text};
use serde::Serialize;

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

/// The source code that a student starts from.
struct Skeleton {
    /// `None` for a controller in another language, which labkit does not load as a program.
    program: Option<String>,
    file: String,
    source: String,
}

/// What the command has done with a skeleton.
#[derive(Clone, Copy, PartialEq)]
enum Delivery {
    Printed,
    /// The file contains the skeleton, now or from an earlier run.
    InFile,
    /// The file has the student's changes, so it was left alone.
    KeptOwnFile,
}

#[derive(Serialize)]
struct JsonOutput<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<&'a str>,
    file: &'a str,
    written: bool,
    source: &'a str,
}

pub async fn run(screen: &Screen, host: &dyn CommandHost, arguments: &SkeletonArguments) -> Outcome {
    let programs = host.cluster(&arguments.selector).ask(requests::Programs {}).await?;
    let skeleton = Skeleton::select(&programs, arguments)?;
    let delivery = if arguments.print { Delivery::Printed } else { skeleton.write(host)? };
    if screen.json {
        screen.print_json(&JsonOutput {
            name: skeleton.program.as_deref(),
            file: &skeleton.file,
            written: delivery == Delivery::InFile,
            source: &skeleton.source,
        });
        return Ok(Exit::Passed);
    }
    match delivery {
        Delivery::Printed => screen.print(&skeleton.source),
        Delivery::InFile => screen.print_prose(skeleton.written_message()),
        Delivery::KeptOwnFile => screen.print_prose(skeleton.kept_message()),
    }
    Ok(Exit::Passed)
}

impl Skeleton {
    /// Finds the skeleton that the command line asks for.
    fn select(programs: &Programs, arguments: &SkeletonArguments) -> Result<Skeleton, Failure> {
        let wanted = arguments.program.as_deref();
        if let Some((file, source)) = wanted.and_then(|file| programs.command_files.get_key_value(file)) {
            if arguments.running {
                // The lab never runs a file in another language.
                return Err(not_running(file));
            }
            return Ok(Skeleton { program: None, file: file.clone(), source: source.clone() });
        }
        if arguments.running {
            let name = programs.select(wanted)?;
            let Some(source) = programs.sources.get(&name) else {
                return Err(not_running(&name));
            };
            return Ok(Skeleton::of_program(name, source.clone()));
        }
        if !programs.has_tasks {
            let name = new_name(wanted.unwrap_or(EXAMPLE))?;
            let source = example(&name);
            return Ok(Skeleton::of_program(name, source));
        }
        let name = programs.select(wanted)?;
        let Some(source) = programs.skeletons.get(&name) else {
            return Err(Failure::usage(text!("the program {name} has no skeleton"))
                .next(text!("labkit task shows the current task")));
        };
        Ok(Skeleton::of_program(name, source.clone()))
    }

    fn of_program(name: String, source: String) -> Skeleton {
        Skeleton { file: file_of(&name), program: Some(name), source }
    }

    /// Writes the file unless it exists. A program also gets the types for editors.
    fn write(&self, host: &dyn CommandHost) -> Result<Delivery, Failure> {
        if self.program.is_some() {
            host.write_file(Path::new(TYPES_FILE), TYPES)?;
        }
        let file = Path::new(&self.file);
        match host.read_file(file, self.source.len())? {
            Some(content) if content == self.source.as_bytes() => Ok(Delivery::InFile),
            Some(_) => Ok(Delivery::KeptOwnFile),
            None => {
                host.write_file(file, &self.source)?;
                Ok(Delivery::InFile)
            }
        }
    }

    fn written_message(&self) -> Text {
        let file = &self.file;
        if self.program.is_some() {
            text!("Wrote {file}, and {TYPES_FILE} for your editor. Next: labkit load {file}")
        } else {
            text!("Wrote {file}. To test it, run labkit trial -- COMMAND, as the lab's page describes.")
        }
    }

    fn kept_message(&self) -> Text {
        let file = &self.file;
        let name = self.program.as_ref().unwrap_or(file);
        text!("Kept your own {file}. To see the skeleton, run labkit skeleton {name} --print")
    }
}

fn not_running(name: &str) -> Failure {
    Failure::usage(text!("no version of {name} is running"))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn a_file_in_another_language_has_no_running_version() {
        let programs = Programs {
            has_tasks: true,
            names: Vec::new(),
            skeletons: BTreeMap::new(),
            command_files: BTreeMap::from([("websites.py".to_owned(), "import kopf".to_owned())]),
            sources: BTreeMap::new(),
        };
        let mut arguments = SkeletonArguments {
            program: Some("websites.py".to_owned()),
            print: false,
            running: false,
            selector: LabSelector { name: None },
        };
        assert_eq!(Skeleton::select(&programs, &arguments).unwrap().source, "import kopf");

        arguments.running = true;
        let failure = Skeleton::select(&programs, &arguments).err().unwrap();
        assert_eq!(failure.message.en, "no version of websites.py is running");
    }
}
