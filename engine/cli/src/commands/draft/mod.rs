//! Writes a lab from what its author does, or from the folder of a model solution. `output` writes the files, and keeps
//! the author's edits.

mod output;

use std::path::{Path, PathBuf};

use clap::Args;
use labkit_draft::{
    DemonstratedTask, Demonstration, DraftError, LabFiles, Strictness, Work, Worker, draft, linked_files,
    title_of_assignment, workers_of_kind_config,
};
use labkit_live::protocol::requests;
use labkit_local::course_files::FolderFiles;
use labkit_local::storage::LabState;
use labkit_notation::manifests::Manifests;
use labkit_screen::{Exit, Failure, Outcome, Screen, cannot_read};
use labkit_submissions::manifests::FoundManifests;
use labkit_text::text;
use serde::Serialize;
use serde_json::Value;

use super::up::read_text;
use crate::control::ask;
use crate::demonstration::Stage;
use crate::progress_bar::Progress;

#[derive(Debug, Args)]
pub struct DraftArguments {
    /// Open a shell with a cluster, and write the lab from what you do there.
    #[arg(long, conflicts_with_all = ["program", "from", "solution"])]
    pub demonstrate: bool,
    /// Write the lab from a model solution: a manifest, a folder of them, or a ZIP file.
    #[arg(long, value_name = "PATH", conflicts_with_all = ["program", "from"])]
    pub solution: Option<PathBuf>,
    /// With --solution: the manifests of the objects that students start with.
    #[arg(long, value_name = "PATH")]
    pub setup: Option<PathBuf>,
    /// With --solution: the assignment, in Markdown. It becomes the page of the lab.
    #[arg(long, value_name = "FILE")]
    pub instructions: Option<PathBuf>,
    /// Also require the solution's namespace, paths, variables, sizes and counts. By default, labkit asks about them
    /// when you grade.
    #[arg(long)]
    pub strict: bool,
    /// The lab's cluster as in lab.yaml, such as '{preset: standard, nodes: {count: 3}}' [default: what the work needs].
    #[arg(long, value_name = "YAML", value_parser = parse_cluster)]
    pub cluster: Option<Value>,
}

impl DraftArguments {
    /// clap drops the requirement of an option if another one conflicts with the required one.
    pub fn require_solution_for_its_options(&self) -> Result<(), Failure> {
        let given = [
            ("--instructions", self.instructions.is_some()),
            ("--setup", self.setup.is_some()),
            ("--strict", self.strict),
        ];
        let Some((option, _)) = given.into_iter().find(|(_, is_given)| *is_given && self.solution.is_none())
        else {
            return Ok(());
        };
        let refusal = Failure::usage(text!("{option} needs --solution"));
        Err(match self.instructions.as_deref().map(Path::display) {
            Some(file) if self.demonstrate => refusal
                .next(text!("in the demonstration, run labkit record --task TITLE --instructions {file}")),
            Some(file) => refusal.next(text!("to make a lab from the commands of a page, use --from {file}")),
            None => refusal,
        })
    }
}

fn parse_cluster(yaml: &str) -> Result<Value, serde_yaml::Error> {
    serde_yaml::from_str(yaml)
}

/// `labkit new lab NAME --solution PATH`: writes a lab with one task from a model solution.
pub fn of_solution(
    screen: &Screen,
    name: &str,
    folder: &Path,
    solution: &Path,
    arguments: &DraftArguments,
) -> Outcome {
    let instructions = arguments.instructions.as_deref().map(read_text).transpose()?;
    let heading = instructions.as_deref().and_then(title_of_assignment);
    let setup = arguments.setup.as_deref().map(|setup| manifests(screen, setup, Some(solution)));
    let task = DemonstratedTask {
        title: heading.unwrap_or_else(|| labkit_draft::title_of_name(name)),
        instructions,
        attachments: arguments.instructions.as_deref().map(attachments).transpose()?.unwrap_or_default(),
        setup: setup.transpose()?.unwrap_or_default(),
        solution: manifests(screen, solution, arguments.setup.as_deref())?,
    };
    let cluster = arguments.cluster.clone();
    let strictness = if arguments.strict { Strictness::Strict } else { Strictness::Lenient };
    let demonstration = Demonstration {
        name: name.to_owned(),
        language: screen.language,
        cluster,
        workers: [Some(solution), arguments.setup.as_deref()]
            .into_iter()
            .flatten()
            .find_map(workers)
            .unwrap_or_default(),
        strictness,
        tasks: vec![task],
    };
    write(screen, demonstration, folder, &LabFiles::new()).map(|_| Exit::Passed)
}

#[derive(Serialize)]
struct TaskJson<'a> {
    lab: &'a str,
    task: usize,
}

/// `labkit record --task TITLE`: begins a task of a demonstration.
pub fn begin_task(
    screen: &Screen,
    running: &LabState,
    mut stage: Stage,
    title: &str,
    instructions: Option<&Path>,
) -> Outcome {
    let snapshot = ask(screen, running, requests::Snapshot { name: None })?;
    let linked = instructions.map(attachments).transpose()?.unwrap_or_default();
    let number = stage.begin_task(title, instructions.map(read_text).transpose()?, &linked, &snapshot)?;
    if screen.json {
        screen.print_json(&TaskJson { lab: stage.name(), task: number });
    } else {
        screen.print_prose(text!("Task {number} begins here. Solve it. Then run labkit record to write the lab, or labkit record --task TITLE for another task."));
    }
    Ok(Exit::Passed)
}

/// `labkit record`: writes the lab of a demonstration.
pub fn finish(screen: &Screen, running: &LabState, mut stage: Stage) -> Outcome {
    let snapshot = ask(screen, running, requests::Snapshot { name: None })?;
    let demonstration = stage.demonstration(&snapshot)?;
    let files = write(screen, demonstration, stage.target(), &stage.written())?;
    stage.keep_written(&files)?;
    Ok(Exit::Passed)
}

/// Drafts a lab and writes it to `folder`. `earlier` are the files of the last draft. Returns those of this one.
fn write(
    screen: &Screen,
    demonstration: Demonstration,
    folder: &Path,
    earlier: &LabFiles,
) -> Result<LabFiles, Failure> {
    let progress = Progress::spinning(screen).without_thread();
    progress.set_message(text!("writing the goals and trying them"));
    let drafted = draft(demonstration).map_err(|error| match error {
        DraftError::Files(problems) => Failure::diagnostics(problems),
        DraftError::Other(message) => Failure::failed(message),
    });
    drop(progress);
    output::write(screen, &drafted?, folder, earlier)
}

/// Reads the files that an assignment links to.
fn attachments(assignment: &Path) -> Result<LabFiles, Failure> {
    let folder = FolderFiles::new(assignment.parent().unwrap_or(assignment));
    Ok(linked_files(&read_text(assignment)?, &folder))
}

/// Returns the workers, if the files at a path configure kind.
fn workers(path: &Path) -> Option<Vec<Worker>> {
    let files = FoundManifests::at(&path.canonicalize().ok()?).files;
    files.iter().find_map(|file| workers_of_kind_config(file.content.as_ref().ok()?))
}

/// Reads the manifests at a path, without those in `other`. The solution may be inside the setup's folder, or the reverse.
fn manifests(screen: &Screen, path: &Path, other: Option<&Path>) -> Result<Work, Failure> {
    let whole = path.canonicalize().map_err(|error| cannot_read(path, &error))?;
    let inner = other.and_then(|other| other.canonicalize().ok()).filter(|other| other.starts_with(&whole));
    let mut found = FoundManifests::at(&whole);
    found.files.retain(|file| inner.as_ref().is_none_or(|inner| !whole.join(&file.path).starts_with(inner)));
    found.files.retain(|file| file.content.as_deref().ok().and_then(workers_of_kind_config).is_none());
    let read = Manifests::read(&found.files);
    found.notes.iter().chain(&read.notes).for_each(|note| screen.warn(note));
    let mut files = LabFiles::new();
    for file in found.files.into_iter().filter(|file| !read.other_files.contains(&file.path)) {
        let content = file.content.map_err(|error| {
            Failure::usage(text!("{shown}: {problem}", shown = file.path, problem = error))
        })?;
        files.insert(file.path, content);
    }
    if files.is_empty() {
        return Err(Failure::usage(text!(
            "{shown} has no manifest that can be applied",
            shown = path.display()
        )));
    }
    Ok(Work::of_manifests(files))
}
