//! The files of a demonstration. They are with the user's data, where no handout can include them.

use std::fs;
use std::path::{Path, PathBuf};

use labkit_course::files_below;
use labkit_draft::{Demonstration, LabFiles, Plan};
use labkit_files::{Access, NewFolder};
use labkit_lint::observed_steps;
use labkit_live::Snapshot;
use labkit_local::course_files::{FolderFiles, read_lab};
use labkit_local::storage::State;
use labkit_local::storage::files::write_file;
use labkit_screen::{Failure, Screen, cannot_read, cannot_write};
use labkit_steps::TimedStep;
use labkit_text::text;
use serde_json::Value;

use super::typed;

const FILE: &str = "demonstration.json";

/// The folder with a copy of the last draft, which shows what the author has edited since.
const LAST_DRAFT: &str = "written";

/// The temporary lab in which an author demonstrates a new lab, with what has been recorded so far.
#[derive(Debug)]
pub struct Stage {
    folder: PathBuf,
    plan: Plan,
    /// Whether earlier work under this name belongs to another demonstration.
    pub is_new: bool,
}

impl Stage {
    /// Returns the stage of a running lab, if it is one.
    pub fn of_lab(name: &str) -> Option<Stage> {
        let folder = State::open().ok()?.demonstrations().join(Plan::lab_of_stage(name)?);
        let plan = serde_json::from_slice(&fs::read(folder.join(FILE)).ok()?).ok()?;
        Some(Stage { folder, plan, is_new: false })
    }

    /// Returns the demonstration that writes this folder, if one has begun.
    pub fn of_target(name: &str, target: &Path) -> Option<Stage> {
        Stage::of_lab(&Plan::stage_name(name))
            .filter(|stage| target.canonicalize().is_ok_and(|whole| whole == stage.plan.target))
    }

    /// Continues the demonstration that writes the folder `target`, or begins a new one.
    pub fn open_or_create(
        screen: &Screen,
        name: &str,
        target: &Path,
        cluster: Option<Value>,
    ) -> Result<Stage, Failure> {
        if let Some(mut stage) = Stage::of_target(name, target) {
            stage.plan.cluster = cluster.or(stage.plan.cluster);
            stage.write_lab()?;
            return Ok(stage);
        }
        let state = State::open()?;
        Stage::require_unused(&state, name)?;
        let folder = state.demonstrations().join(name);
        if folder.exists() {
            fs::remove_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))?;
        }
        fs::create_dir_all(target).map_err(|error| cannot_write(target, &error))?;
        let target = target.canonicalize().map_err(|error| cannot_read(target, &error))?;
        let plan = Plan::new(name, target, screen.language, cluster);
        let stage = Stage { folder, plan, is_new: true };
        stage.write_lab()?;
        Ok(stage)
    }

    /// Fails if a demonstration of this name is running, or has tasks for a lab in another folder.
    fn require_unused(state: &State, name: &str) -> Result<(), Failure> {
        let running = state.lab(&Plan::stage_name(name));
        if running.is_running() {
            let name = &running.name;
            return Err(
                Failure::failed(text!("{name} is already running")).next(format!("labkit stop --lab {name}"))
            );
        }
        let Some(other) = Stage::of_lab(&running.name) else { return Ok(()) };
        if !other.plan.has_tasks() || !other.target().exists() {
            return Ok(());
        }
        let folder = other.target().display();
        let parent = other.target().parent().unwrap_or(other.target()).display();
        Err(Failure::usage(text!("the demonstration of {name} belongs to {folder}"))
            .next(text!("to continue it, add --dir {parent}; for a new lab, choose another name")))
    }

    pub fn name(&self) -> &str {
        &self.plan.name
    }

    pub fn target(&self) -> &Path {
        &self.plan.target
    }

    pub fn lab_folder(&self) -> PathBuf {
        self.folder.join(Plan::stage_name(&self.plan.name))
    }

    pub(super) fn typed_file(&self) -> PathBuf {
        self.folder.join("typed.jsonl")
    }

    fn write_lab(&self) -> Result<(), Failure> {
        for (name, content) in self.plan.stage_files() {
            write_file(&self.lab_folder().join(name), content, Access::Usual)?;
        }
        self.save()
    }

    fn save(&self) -> Result<(), Failure> {
        write_file(
            &self.folder.join(FILE),
            serde_json::to_vec_pretty(&self.plan).expect("the plan is plain data"),
            Access::Usual,
        )
    }

    fn steps(&self, snapshot: &Snapshot) -> Result<Vec<TimedStep>, Failure> {
        Ok(observed_steps(&read_lab(&self.lab_folder())?, snapshot))
    }

    /// Begins a task at the state of the snapshot, and returns its number.
    pub fn begin_task(
        &mut self,
        title: &str,
        instructions: Option<String>,
        attachments: &LabFiles,
        snapshot: &Snapshot,
    ) -> Result<usize, Failure> {
        let number = self.plan.begin_task(title, instructions, &self.steps(snapshot)?);
        self.replace_folder(&attachments_of(number), attachments)?;
        self.save()?;
        Ok(number)
    }

    /// Ends the last task now, and returns all work.
    pub fn demonstration(&mut self, snapshot: &Snapshot) -> Result<Demonstration, Failure> {
        let typed = typed::read(&self.typed_file());
        let attachments = |task| files_in(&self.folder, &attachments_of(task));
        let Some(demonstration) = self.plan.finish(&self.steps(snapshot)?, &typed, attachments) else {
            return Err(Failure::usage(text!("no task has begun, so all work so far is the setup"))
                .next(text!("run labkit record --task TITLE, and then solve the task")));
        };
        self.save()?;
        Ok(demonstration)
    }

    /// The files of the last draft, as labkit wrote them.
    pub fn written(&self) -> LabFiles {
        files_in(&self.folder, LAST_DRAFT)
    }

    pub fn keep_written(&self, files: &LabFiles) -> Result<(), Failure> {
        self.replace_folder(LAST_DRAFT, files)
    }

    fn replace_folder(&self, name: &str, files: &LabFiles) -> Result<(), Failure> {
        let folder = self.folder.join(name);
        let files = files.iter().map(|(path, content)| (PathBuf::from(path), content.clone())).collect();
        let replace = || {
            let new = NewFolder::beside(&folder)?;
            new.write(&files)?;
            new.replace()
        };
        replace().map_err(|error| cannot_write(&folder, &error))
    }
}

/// The folder for the files that the text of a task links to.
fn attachments_of(task: usize) -> String {
    format!("attachments-{task}")
}

fn files_in(folder: &Path, name: &str) -> LabFiles {
    files_below(&FolderFiles::new(folder), name).0
}
