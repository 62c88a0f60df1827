//! `labkit load`: starts or replaces a program.

use std::path::{Path, PathBuf};

use clap::Args;
use labkit_cluster::programs::{SOURCE_BYTES_MAX, too_large};
use labkit_course::decode_source;
use labkit_live::programs::file_of;
use labkit_live::protocol::replies::{ProgramLoad, Programs};
use labkit_live::protocol::requests;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::text;

use crate::arguments::LabSelector;
use crate::host::CommandHost;

/// A larger file exceeds the limit of a source in any encoding.
const FILE_BYTES_MAX: usize = 4 * SOURCE_BYTES_MAX;

const OTHER_LANGUAGES: [&str; 9] = ["cs", "go", "java", "kt", "py", "rb", "rs", "sh", "ts"];

#[derive(Debug, Args)]
pub struct LoadArguments {
    /// The JavaScript file [default: PROGRAM.js].
    pub file: Option<PathBuf>,
    /// The program to start or replace [default: the lab's only program, or the one named like the file].
    #[arg(long = "name", value_name = "PROGRAM")]
    pub program: Option<String>,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, host: &dyn CommandHost, arguments: &LoadArguments) -> Outcome {
    let lab = &*host.cluster(&arguments.selector);
    let programs = lab.ask(requests::Programs {}).await?;
    let given = arguments.file.as_deref().map(Path::to_string_lossy);
    let name = programs.select_for_file(arguments.program.as_deref(), given.as_deref())?;
    let path = arguments.file.clone().unwrap_or_else(|| file_of(&name).into());
    let file = path.to_string_lossy().into_owned();
    let Some(bytes) = host.read_file(&path, FILE_BYTES_MAX)? else {
        return Err(no_such_file(host, &programs, &name, &file));
    };
    if bytes.len() > FILE_BYTES_MAX {
        return Err(Failure::usage(too_large()));
    }
    let source = decode_source(&file, &bytes).map_err(Failure::usage)?;
    let loaded = lab.ask(requests::Load { name: Some(name), file: file.clone(), source }).await?;
    let is_other_language =
        |ending: &std::ffi::OsStr| OTHER_LANGUAGES.iter().any(|known| ending.eq_ignore_ascii_case(known));
    if loaded.error.is_some() && path.extension().is_some_and(is_other_language) {
        let failure = Failure::usage(text!("labkit load runs only JavaScript, so it cannot load {file}"));
        return Err(
            failure.next(text!("to test a controller in another language, run labkit trial -- COMMAND"))
        );
    }
    if screen.json {
        screen.print_json(&loaded);
    } else {
        print(screen, &programs, &file, &loaded);
    }
    Ok(if loaded.error.is_some() { Exit::Usage } else { Exit::Passed })
}

fn no_such_file(host: &dyn CommandHost, programs: &Programs, name: &str, file: &str) -> Failure {
    let failure = Failure::usage(text!("there is no file {file}"));
    let usual = file_of(name);
    if matches!(host.read_file(Path::new(&usual), 0), Ok(Some(_))) {
        return failure.next(text!("did you mean `{near}`?", near = usual));
    }
    if programs.sources.contains_key(name) {
        return failure
            .next(text!("to get back the version that is running, run labkit skeleton {name} --running"));
    }
    if programs.has_tasks && !programs.skeletons.contains_key(name) {
        return failure;
    }
    failure.next(text!("to get a file to start from, run labkit skeleton {name}"))
}

/// Prints the result of loading. Errors and warnings are not wrapped, because they quote the source.
fn print(screen: &Screen, programs: &Programs, file: &str, loaded: &ProgramLoad) {
    for warning in &loaded.warnings {
        screen.warn(warning);
    }
    if let Some(error) = &loaded.error {
        let label = screen.paint_error(Style::Red, text!("error"));
        return screen.print_error(format!("{label}: {}", screen.localize(error)));
    }
    let name = &loaded.name;
    let is_alone = programs.names.iter().all(|other| other == name);
    let logs = if is_alone { "labkit logs".to_owned() } else { format!("labkit logs {name}") };
    let next = if programs.has_tasks { format!("{logs}, labkit check") } else { logs };
    screen.print_prose(text!("program/{name} now runs {file}. Next: {next}"));
}
