//! `labkit new lab NAME --scenario FOLDER`: writes a lab from a killercoda or Katacoda scenario.

use std::path::{Path, PathBuf};

use labkit_draft::scenario::{ImportError, ImportedLab, Scenario, ScenarioGap, TaskOutcome};
use labkit_files::Files;
use labkit_local::course_files::FolderFiles;
use labkit_notation::diagnostic::Diagnostic;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::{Text, text};
use serde::Serialize;

use crate::commands::course_file::{Withheld, add_to_its_course};
use crate::commands::schema::schema;
use crate::progress_bar::Progress;

#[derive(Serialize)]
struct ImportJson<'a> {
    lab: &'a str,
    folder: &'a Path,
    files: Vec<PathBuf>,
    session: Option<String>,
    tasks: &'a [TaskOutcome],
    gaps: &'a [ScenarioGap],
    warnings: &'a [Text],
}

pub(super) fn import(screen: &Screen, name: &str, folder: &Path, source: &Path) -> Outcome {
    let source = match source.parent() {
        Some(parent) if source.ends_with("index.json") => Path::new(".").join(parent),
        _ => source.to_owned(),
    };
    let scenario =
        Scenario::read(&FolderFiles::new(&source)).map_err(|problems| problems_in(&source, problems))?;
    let progress = Progress::spinning(screen);
    progress.set_message(text!("trying the scenario in the simulation"));
    let imported = scenario.import(name);
    drop(progress);
    let imported = imported.map_err(|error| match error {
        ImportError::Load(problems) => problems_in(folder, problems),
        ImportError::Boot(error) => Failure::failed(error.to_string()),
    })?;
    if !screen.json {
        print_outcome(screen, &imported);
    }

    let files = write_files(folder, &imported)?;
    let session = add_to_its_course(folder);
    if screen.json {
        let ImportedLab { tasks, gaps, warnings, .. } = &imported;
        screen.print_json(&ImportJson { lab: name, folder, files, session, tasks, gaps, warnings });
    } else {
        print_next_steps(screen, folder, &imported);
        if session.is_some() {
            screen.print_prose(Withheld::UntilReleased.explain());
        }
    }
    Ok(Exit::Passed)
}

/// Writes the lab into a folder, and returns the paths of its files.
fn write_files(folder: &Path, imported: &ImportedLab) -> Result<Vec<PathBuf>, Failure> {
    let mut files = Files::new();
    for (file, content) in &imported.files.0 {
        let header = if file == "lab.yaml" { schema("lab", &folder.join(file)) } else { None };
        let first_line = header.map(|header| header + "\n").unwrap_or_default();
        files.insert(file.into(), [first_line.as_bytes(), content].concat());
    }
    super::write(folder, &files)
}

/// Reports problems whose paths are relative to a folder.
fn problems_in(folder: &Path, mut problems: Vec<Diagnostic>) -> Failure {
    for problem in &mut problems {
        problem.file = folder.join(&problem.file).display().to_string();
    }
    Failure::diagnostics(problems)
}

fn print_outcome(screen: &Screen, imported: &ImportedLab) {
    if !imported.gaps.is_empty() {
        screen.print_prose(text!("The scenario has met these limits of labkit:"));
        for gap in &imported.gaps {
            screen.print_indented("  ", text!("{shown}: {problem}", shown = gap.file, problem = gap.text));
        }
        screen.print("");
    }
    for warning in &imported.warnings {
        screen.warn(warning);
    }
    for task in &imported.tasks {
        print_task(screen, task);
    }
    screen.print("");
}

fn print_task(screen: &Screen, task: &TaskOutcome) {
    let mark = if task.works() { screen.paint(Style::Green, "✓") } else { screen.paint(Style::Red, "✗") };
    let separator = if task.title.is_empty() { "" } else { ": " };
    screen.print_prose(format!("{mark} {}{separator}{}", task.id, task.title));
    if task.works() {
        screen.print_indented("    ", text!("It fails at first, and passes after the commands of its page."));
    }
    if !task.fails_at_start {
        screen.print_indented("    ", text!("It passes before the student has done anything."));
    }
    if let Some(failure) = &task.failure {
        screen.print_indented("    ", failure);
    }
}

fn print_next_steps(screen: &Screen, folder: &Path, imported: &ImportedLab) {
    let shown = folder.display().to_string();
    if imported.tasks.iter().all(|task| task.failure.is_none()) {
        screen.print_prose(text!("Wrote {shown}."));
    } else {
        screen
            .print_prose(text!("Wrote {shown}. Its solution/submission.yaml does not solve every task yet."));
    }
    let path = Path::new(".").join(shown.trim_start_matches("./"));
    super::steps(
        screen,
        &[
            (format!("labkit shell {}", path.display()), text!("starts it")),
            (format!("labkit run {} --solution", path.display()), text!("grades its solution")),
        ],
    );
}
