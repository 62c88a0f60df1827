//! `--accept` and `--withdraw`: the instructor's decisions about work that does not count.

use std::path::Path;

use labkit_grader::class_folder::is_class_folder;
use labkit_grader::{Acceptance, GradedLab, RepeatCommand};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::Failure;
use labkit_storage::files::{cannot_read, cannot_write};
use labkit_text::text;

use super::arguments::{GradeArguments, MEMORY_MIB, TIME_LIMIT_SECONDS};
use super::inputs::Inputs;
use crate::arguments::Global;

/// Stores the decisions on the command line, unless one of them is invalid.
pub fn store(arguments: &GradeArguments, inputs: &Inputs) -> Result<(), Failure> {
    let accepted = arguments
        .accept
        .iter()
        .map(|value| parse_acceptance(value).ok_or_else(|| malformed(value, "LAB/STUDENT@VERSION")));
    let withdrawn = arguments
        .withdraw
        .iter()
        .map(|value| parse_work(value).ok_or_else(|| malformed(value, "LAB/STUDENT")));
    let decisions = withdrawn.chain(accepted).collect::<Result<Vec<_>, _>>()?;
    if decisions.is_empty() {
        return Ok(());
    }
    let out = arguments.out.as_ref().expect("clap requires --out");
    let graded = GradedLab::read_all(out, &[]).map_err(|error| cannot_read(out, &error))?;
    let mut writes = Vec::new();
    for decision in &decisions {
        let class = inputs.classes.iter().find(|(lab, _)| lab.name() == decision.lab);
        let mut submissions = class.into_iter().flat_map(|(_, class)| &class.submissions);
        let submitted = submissions.find(|submitted| submitted.student == decision.student);
        let files =
            decision.files(&graded, submitted).map_err(|problem| with_advice(Failure::usage(problem)))?;
        writes.extend(files.into_iter().map(|file| (decision, file)));
    }
    for (decision, file) in writes {
        decision.store(&file).map_err(|error| cannot_write(&file, &error))?;
        if inputs.context.class.is_some() {
            let key = file.parent().and_then(Path::file_name).unwrap_or_default().to_string_lossy();
            let (class, work) = (arguments.submissions(), Some((&*key, decision.lab.as_str())));
            super::class::record(class, work, decision.describe())
                .map_err(|error| cannot_write(class, &error))?;
        }
    }
    Ok(())
}

/// A student's ID can contain `@`.
fn parse_acceptance(value: &str) -> Option<Acceptance> {
    let (work, version) = value.rsplit_once('@')?;
    Some(Acceptance { version: Some(version.parse().ok()?), ..parse_work(work)? })
}

fn parse_work(value: &str) -> Option<Acceptance> {
    let (lab, student) = value.split_once('/')?;
    Some(Acceptance { lab: lab.to_owned(), student: student.to_owned(), version: None })
}

fn malformed(value: &str, form: &str) -> Failure {
    with_advice(Failure::usage(text!("`{value}` does not have the form {form}")))
}

fn with_advice(failure: Failure) -> Failure {
    failure.next(text!("grade without this flag, and copy the command from the list to review"))
}

/// Returns this command with the arguments that affect the grades. Returns `None` without `--out`.
pub fn repeat_command(global: &Global, arguments: &GradeArguments) -> Option<RepeatCommand> {
    let shown = |path: &Path| path.display().to_string();
    let mut words =
        vec![arguments.lab.clone().unwrap_or_else(|| "--all".to_owned()), shown(arguments.submissions())];
    let rosters = arguments.roster.iter().map(|roster| ("--roster", Some(shown(roster))));
    let options = [
        ("--policy", arguments.policy.as_deref().map(shown)),
        ("--course", global.course.as_deref().map(shown)),
        ("--student", arguments.student.clone()),
        ("--submitters", arguments.submitters.as_deref().map(shown)),
        ("--as-of", arguments.as_of.clone()),
        (
            "--time-limit",
            (arguments.time_limit != TIME_LIMIT_SECONDS).then(|| arguments.time_limit.to_string()),
        ),
        ("--memory", (arguments.memory != MEMORY_MIB).then(|| arguments.memory.to_string())),
        ("--out", Some(shown(arguments.out.as_ref()?))),
    ];
    for (flag, value) in rosters.chain(options) {
        if let Some(value) = value {
            words.extend([flag.to_owned(), value]);
        }
    }
    let switches = [
        ("--allow-scripts", arguments.allow_scripts),
        ("--unsandboxed-programs", arguments.unsandboxed_programs),
        ("--replay-only", arguments.replay_only),
        ("--full-reports", arguments.full_reports),
    ];
    words.extend(switches.into_iter().filter(|(_, is_set)| *is_set).map(|(flag, _)| flag.to_owned()));
    let words: Vec<String> = words.iter().map(|word| shell_quoted(word)).collect();
    Some(RepeatCommand {
        line: format!("labkit grade {} --resume", words.join(" ")),
        grades_class: is_class_folder(arguments.submissions()),
    })
}
