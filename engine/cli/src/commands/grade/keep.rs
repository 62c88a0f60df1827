//! `labkit keep`: saves a student's submission as a right or a wrong solution of the lab.

use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};
use labkit_files::{Files, read_files, replace_files};
use labkit_grader::LocatedSubmission;
use labkit_lint::example::{Example, ExampleKind, StudentWork};
use labkit_local::storage::files::folder_failure;
use labkit_local::storage::replaced;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::text;
use serde::Serialize;

use super::IsolationArguments;
use crate::arguments::Global;
use crate::commands::named_submission::read_submission;
use crate::commands::submission_folder;
use crate::course;

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("role").required(true)))]
pub struct KeepArguments {
    /// The lab's name, its number (such as 2.4), or the path to its folder.
    lab: String,
    /// The student's folder or file. With --student, the folder that labkit grade has written.
    path: PathBuf,
    /// The ID of a student in the folder of grades.
    #[arg(long, value_name = "ID")]
    student: Option<String>,
    /// Save another correct solution, as right/NAME.
    #[arg(long, value_name = "NAME", group = "role")]
    right: Option<String>,
    /// Save a wrong solution, as wrong/NAME.
    #[arg(long, value_name = "NAME", group = "role")]
    wrong: Option<String>,
    /// Leave the student's ID and name in the values, such as in the name of an image.
    #[arg(long)]
    with_name: bool,
    /// Replace an existing submission.
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    isolation: IsolationArguments,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsonOutput<'a> {
    lab: &'a str,
    folder: &'a Path,
    points: u32,
    points_max: u32,
    fails: Vec<String>,
    /// What the instructor should check in the files, such as a name that has stayed in them.
    warnings: Vec<String>,
}

pub fn keep(screen: &Screen, global: &Global, arguments: &KeepArguments) -> Outcome {
    let found = course::find(global, &arguments.lab)?;
    let lab = &found.folder;
    let (kind, name) = match &arguments.right {
        Some(name) => (ExampleKind::Right, name),
        None => (ExampleKind::Wrong, arguments.wrong.as_ref().expect("clap requires one of them")),
    };
    let inside = kind.role(name).folder(lab)?;
    let Some(folder) = found.authors_folder().map(|folder| folder.join(&inside)) else {
        return Err(Failure::usage(text!(
            "{name} is a built-in lab, whose files cannot be changed",
            name = lab.name()
        ))
        .next(format!("labkit new lab NAME --from builtin:{}", lab.name())));
    };
    let shown = folder.display();
    if (folder.exists() || lab.submission(&inside.to_string_lossy()).is_some()) && !arguments.force {
        return Err(Failure::usage(text!("{shown} already exists")).next(text!("replace it with --force")));
    }
    let located = match &arguments.student {
        Some(student) => LocatedSubmission::in_grades(&arguments.path, lab.name(), student)?,
        None => LocatedSubmission::at(&arguments.path),
    };
    let replayer = arguments.isolation.replayer(screen, global, &arguments.lab, &found, &located.path)?;
    let named =
        read_submission(screen, &located.path, &replayer, |submission| located.seed(lab.name(), submission))?;
    named.warnings.iter().for_each(|warning| screen.warn(warning));
    let submission = named.submission;
    let seed = located.seed(lab.name(), &submission);
    let names = if arguments.with_name { Vec::new() } else { located.names(&submission) };
    let Example { files, report, warnings } =
        replayer.example(StudentWork { submission, seed, names }, kind)?;
    let files = submission_folder::files(&folder, files);
    // All old files go, because any of them could count as a part of the new submission.
    let is_replaced = arguments.force && folder.exists();
    let old = if is_replaced { read_files(&folder).map_err(folder_failure)? } else { Files::new() };
    replaced::keep_changed(screen, &folder, &old, &files)?;
    replace_files(&folder, &old, &files).map_err(folder_failure)?;
    for warning in &warnings {
        screen.warn(warning);
    }
    let points = report.points;
    let most = report.points_max;
    if screen.json {
        let fails = report.failed();
        let warnings = warnings.iter().map(|warning| screen.localize(warning)).collect();
        screen.print_json(&JsonOutput {
            lab: &report.lab,
            folder: &folder,
            points,
            points_max: most,
            fails,
            warnings,
        });
    } else {
        screen.print_prose(text!(
            "Wrote {shown}: {points} of {most} points. To test the lab with it, run labkit lint."
        ));
    }
    Ok(Exit::Passed)
}
