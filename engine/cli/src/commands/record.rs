//! `labkit record`: saves the work in a running lab as its solution, or as a right or a wrong one. In a demonstration,
//! `draft` writes the whole lab.

use std::path::{Path, PathBuf};

use clap::Args;
use labkit_commands::arguments::LabSelector;
use labkit_commands::{Existing, submit};
use labkit_course::{MemoryFiles, manifest_files};
use labkit_lint::own_submission::{Role, extract_sources, warnings};
use labkit_lint::{Recorded, record};
use labkit_live::protocol::requests;
use labkit_live::session::load_submission;
use labkit_local::course_files::{FolderFiles, read_lab};
use labkit_local::storage::LabState;
use labkit_local::storage::running::select_lab;
use labkit_notation::document::to_compact_yaml;
use labkit_screen::layout::steps_and_answers;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::{Text, text};
use serde::Serialize;

use super::{draft, submission_folder};
use crate::arguments::Global;
use crate::control::ask;
use crate::course;
use crate::demonstration::Stage;
use crate::progress_bar::Progress;

#[derive(Debug, Args)]
pub struct RecordArguments {
    /// In a demonstration, begin a task with this title.
    #[arg(long, value_name = "TITLE", conflicts_with_all = ["right", "wrong", "dir"])]
    pub task: Option<String>,
    /// The text of that task, in Markdown. The page adds what else its checks ask for.
    #[arg(long, value_name = "FILE", requires = "task")]
    pub instructions: Option<PathBuf>,
    /// Save another correct solution, as right/NAME.
    #[arg(long, value_name = "NAME", conflicts_with = "wrong")]
    pub right: Option<String>,
    /// Save a wrong solution, as wrong/NAME.
    #[arg(long, value_name = "NAME")]
    pub wrong: Option<String>,
    /// The lab's folder [default: found in the current folder or course].
    #[arg(long, value_name = "DIR")]
    pub dir: Option<PathBuf>,
    /// Replace an existing submission.
    #[arg(long)]
    pub force: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub fn run(screen: &Screen, global: &Global, arguments: &RecordArguments) -> Outcome {
    let running = select_lab(&arguments.selector)?;
    if let Some(stage) = Stage::of_lab(&running.name) {
        return record_demonstration(screen, &running, stage, arguments);
    }
    if arguments.task.is_some() {
        return Err(Failure::usage(text!("{name} is not a demonstration", name = running.name))
            .next("labkit new lab NAME --demonstrate"));
    }
    let folder = match &arguments.dir {
        Some(folder) => folder.clone(),
        None => find_folder(global, &running.name)?,
    };
    let lab = read_lab(&folder)?;
    let role = match (&arguments.right, &arguments.wrong) {
        (Some(name), _) => Role::Right(name),
        (_, Some(name)) => Role::Wrong(name),
        (None, None) => Role::Solution,
    };
    let target = role.folder(&lab)?;
    let path = folder.join(&target).join(submit::FILE);
    if !arguments.force {
        require_no_submission(&folder, &target)?;
    }
    let submitted = ask(screen, &running, requests::SubmitCurrent {})?;
    let snapshot = ask(screen, &running, requests::Snapshot { name: None })?;
    let progress = Progress::spinning(screen);
    let files = MemoryFiles(
        submitted.files.iter().map(|(name, text)| (name.clone(), text.clone().into_bytes())).collect(),
    );
    let live = load_submission(&files, "", &lab.lab).map_err(Failure::diagnostics)?;
    let recorded = record(&lab, &live, snapshot.seed);
    drop(progress);
    let warnings = warnings(&submitted, &recorded);
    if !screen.json {
        for warning in &warnings {
            screen.print_prose(screen.paint(Style::Yellow, warning));
        }
    }
    role.check_points(&recorded.report)?;
    let mut submission = recorded.submission.clone();
    let mut texts = extract_sources(&mut submission, &lab.lab);
    texts.insert(submit::FILE.to_owned(), to_compact_yaml(&submission));
    let folder = folder.join(&target);
    let existing = if arguments.force { Existing::Replace } else { Existing::Refuse };
    submission_folder::write(screen, &folder, &submission_folder::files(&folder, texts), existing)?;
    print(screen, &path, &recorded, &warnings);
    Ok(Exit::Passed)
}

/// Fails if the subfolder `target` of a lab has a recorded submission, or manifests that a recording would override.
fn require_no_submission(lab_folder: &Path, target: &Path) -> Result<(), Failure> {
    let folder = lab_folder.join(target);
    let file = folder.join(submit::FILE);
    let existing = if file.exists() {
        file
    } else if manifest_files(&FolderFiles::new(lab_folder), "", &target.to_string_lossy()).is_empty() {
        return Ok(());
    } else {
        folder
    };
    let shown = existing.display();
    Err(Failure::usage(text!("{shown} already exists")).next(text!("replace it with --force")))
}

/// Begins a task of the demonstration, or writes its lab.
fn record_demonstration(
    screen: &Screen,
    running: &LabState,
    stage: Stage,
    arguments: &RecordArguments,
) -> Outcome {
    if let Some(title) = &arguments.task {
        return draft::begin_task(screen, running, stage, title, arguments.instructions.as_deref());
    }
    if arguments.right.is_some() || arguments.wrong.is_some() {
        return Err(Failure::usage(text!("a demonstration has only one solution")).next(text!(
            "to record another one, run labkit shell {folder}",
            folder = stage.target().display()
        )));
    }
    draft::finish(screen, running, stage)
}

/// Finds the folder of a lab: the current one, one in it, or that in the course.
fn find_folder(global: &Global, name: &str) -> Result<PathBuf, Failure> {
    let is_lab = |folder: &PathBuf| {
        folder.join("lab.yaml").is_file() && folder.canonicalize().is_ok_and(|whole| whole.ends_with(name))
    };
    if let Some(folder) = [".", name].into_iter().map(PathBuf::from).find(is_lab) {
        return Ok(folder);
    }
    match course::folder(global)? {
        Some(root) => {
            let lab = course::find(global, name)?.folder;
            if lab.is_referred() && !root.join(&lab.dir).is_dir() {
                return Err(Failure::usage(text!("{name} is a built-in lab, whose files cannot be changed"))
                    .next(format!("labkit new lab NAME --from builtin:{name}")));
            }
            Ok(root.join(lab.dir))
        }
        None => Err(Failure::usage(text!("cannot find the folder of {name}"))
            .next(text!("run this command in your course, or name the lab's folder with --dir"))),
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsonOutput<'a> {
    lab: &'a str,
    file: &'a Path,
    steps: usize,
    answers: usize,
    points: u32,
    points_max: u32,
    fails: Vec<String>,
    warnings: &'a [Text],
}

fn print(screen: &Screen, path: &Path, Recorded { submission, report, .. }: &Recorded, warnings: &[Text]) {
    let steps = submission.steps.len();
    let answers = submission.answers.len();
    let points = report.points;
    let most = report.points_max;
    if screen.json {
        return screen.print_json(&JsonOutput {
            lab: &report.lab,
            file: path,
            steps,
            answers,
            points,
            points_max: most,
            fails: report.failed(),
            warnings,
        });
    }
    let file = path.display();
    let counts = steps_and_answers(steps, answers);
    screen.print_prose(text!("Wrote {file}: {counts}, {points} of {most} points."));
    if let Some(failed) = submission.expect.as_ref().map(|expect| expect.fails.join(", ")) {
        screen.print_prose(text!("It is expected to fail {failed}."));
    }
    screen.print_prose(text!(
        "To record another one, start over with labkit reset. To test the lab, run labkit lint."
    ));
}
