//! An author demonstrates a lab in another lab, which has a large cluster and no goal. So a demonstration can be stopped,
//! continued and undone like any work. Its files are with the user's data, where no handout can include them.

use std::fs;
use std::path::{Path, PathBuf};

use labkit_course::files_below;
use labkit_course_files::FolderFiles;
use labkit_draft::{DemonstratedTask, Demonstration, LabFiles, Work, for_demonstration};
use labkit_lint::only_looks;
use labkit_live::Snapshot;
use labkit_notation::document::to_compact_yaml;
use labkit_screen::{Failure, Screen};
use labkit_steps::Step;
use labkit_storage::State;
use labkit_storage::files::{cannot_read, cannot_write, write_file};
use labkit_text::{Language, text};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::typed;

/// The running lab is NAME-draft, so that the author can also run NAME.
const SUFFIX: &str = "-draft";

const FILE: &str = "demonstration.json";

#[derive(Debug)]
pub struct Stage {
    folder: PathBuf,
    plan: Plan,
    /// Whether earlier work under this name belongs to another demonstration.
    pub is_new: bool,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Plan {
    name: String,
    /// The folder of the lab that is written.
    target: PathBuf,
    language: Language,
    cluster: Option<Value>,
    tasks: Vec<TaskMark>,
}

/// The work between two tasks is the setup of the second.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct TaskMark {
    title: String,
    instructions: Option<String>,
    begins: Position,
    ends: Option<Position>,
}

/// A place between two steps of the work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Position {
    /// The number of steps before it.
    steps: usize,
    /// The time of the last of them. After an undo, another step can take its number.
    last_ms: Option<u64>,
}

impl Position {
    fn after(steps: &[(u64, Step)]) -> Position {
        Position { steps: steps.len(), last_ms: steps.last().map(|(time, _)| *time) }
    }

    fn is_in(self, steps: &[(u64, Step)]) -> bool {
        steps.get(..self.steps).is_some_and(|before| Position::after(before) == self)
    }
}

impl Stage {
    /// Returns the stage of a running lab, if it is one.
    pub fn of_lab(name: &str) -> Option<Stage> {
        let folder = State::open().ok()?.demonstrations().join(name.strip_suffix(SUFFIX)?);
        let plan = serde_json::from_slice(&fs::read(folder.join(FILE)).ok()?).ok()?;
        Some(Stage { folder, plan, is_new: false })
    }

    /// Returns the demonstration that writes this folder, if one has begun.
    pub fn of_target(name: &str, target: &Path) -> Option<Stage> {
        Stage::of_lab(&format!("{name}{SUFFIX}"))
            .filter(|stage| target.canonicalize().is_ok_and(|whole| whole == stage.plan.target))
    }

    pub fn open_or_create(
        screen: &Screen,
        name: &str,
        target: &Path,
        cluster: Option<Value>,
    ) -> Result<Stage, Failure> {
        if let Some(mut stage) = Stage::of_target(name, target) {
            stage.plan.cluster = cluster.or(stage.plan.cluster);
            return stage.write_lab().map(|()| stage);
        }
        let state = State::open()?;
        let running = state.lab(&format!("{name}{SUFFIX}"));
        if running.is_running() {
            let name = &running.name;
            return Err(
                Failure::failed(text!("{name} is already running")).next(format!("labkit stop --lab {name}"))
            );
        }
        let other = Stage::of_lab(&running.name)
            .filter(|other| !other.plan.tasks.is_empty() && other.target().exists());
        if let Some(other) = other {
            let (folder, parent) =
                (other.target().display(), other.target().parent().unwrap_or(other.target()).display());
            return Err(Failure::usage(text!("the demonstration of {name} belongs to {folder}"))
                .next(text!("to continue it, add --dir {parent}; for a new lab, choose another name")));
        }
        let folder = state.demonstrations().join(name);
        if folder.exists() {
            fs::remove_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))?;
        }
        fs::create_dir_all(target).map_err(|error| cannot_write(target, &error))?;
        let target = target.canonicalize().map_err(|error| cannot_read(target, &error))?;
        let plan =
            Plan { name: name.to_owned(), target, language: screen.language, cluster, tasks: Vec::new() };
        let stage = Stage { folder, plan, is_new: true };
        stage.write_lab().map(|()| stage)
    }

    pub fn name(&self) -> &str {
        &self.plan.name
    }

    pub fn target(&self) -> &Path {
        &self.plan.target
    }

    pub fn lab_folder(&self) -> PathBuf {
        self.folder.join(format!("{}{SUFFIX}", self.plan.name))
    }

    pub(super) fn typed_file(&self) -> PathBuf {
        self.folder.join("typed.jsonl")
    }

    fn write_lab(&self) -> Result<(), Failure> {
        let Plan { name, language, .. } = &self.plan;
        let check = json!({
            "id": "written",
            "title": text!("labkit record has written the lab").in_language(*language),
            "points": 1,
            "has": "namespace/end-of-the-demonstration",
        });
        let lab = json!({
            "apiVersion": "labkit.dev/v1",
            "kind": "Lab",
            "metadata": {"name": format!("{name}{SUFFIX}")},
            "title": text!("Demonstration of {name}").in_language(*language),
            "minutes": 5,
            "cluster": for_demonstration(self.plan.cluster.as_ref()),
            "tasks": [{"id": "demonstrate", "title": text!("Show the lab").in_language(*language), "checks": [check]}],
        });
        let steps = text!(
            "1. Build what students start with, and break it if they are to repair it.\n\
             2. Run `labkit record --task TITLE`, and solve the task. Repeat this for each task.\n\
             3. Run `labkit record` to write the lab."
        );
        let page = format!("{{{{task demonstrate}}}}\n\n{}\n", steps.in_language(*language));
        write_file(&self.lab_folder().join("lab.yaml"), to_compact_yaml(&lab))?;
        write_file(&self.lab_folder().join("README.md"), page)?;
        self.save()
    }

    fn save(&self) -> Result<(), Failure> {
        write_file(
            &self.folder.join(FILE),
            serde_json::to_vec_pretty(&self.plan).expect("the plan is plain data"),
        )
    }

    /// Returns the number of the task. It replaces one in which nothing was done.
    pub fn begin_task(
        &mut self,
        title: &str,
        instructions: Option<String>,
        attachments: &LabFiles,
        snapshot: &Snapshot,
    ) -> Result<usize, Failure> {
        let steps = snapshot.accepted_steps();
        self.forget_undone(&steps);
        let begins = Position::after(&steps);
        let work_of = |task: &TaskMark| &steps[task.begins.steps..task.ends.unwrap_or(begins).steps];
        self.plan.tasks.pop_if(|last| work_of(last).iter().all(|(_, step)| only_looks(step)));
        if let Some(last) = self.plan.tasks.last_mut() {
            last.ends.get_or_insert(begins);
        }
        self.plan.tasks.push(TaskMark { title: title.to_owned(), instructions, begins, ends: None });
        let number = self.plan.tasks.len();
        self.replace_folder(&attachments_of(number), attachments)?;
        self.save().map(|()| number)
    }

    fn forget_undone(&mut self, steps: &[(u64, Step)]) {
        self.plan.tasks.retain(|task| task.begins.is_in(steps));
        self.plan.tasks.iter_mut().for_each(|task| task.ends = task.ends.filter(|ends| ends.is_in(steps)));
    }

    /// Ends the last task now, and returns all work.
    pub fn demonstration(&mut self, snapshot: &Snapshot) -> Result<Demonstration, Failure> {
        let steps = snapshot.accepted_steps();
        self.forget_undone(&steps);
        let Some(last) = self.plan.tasks.last_mut() else {
            return Err(Failure::usage(text!("no task has begun, so all work so far is the setup"))
                .next(text!("run labkit record --task TITLE, and then solve the task")));
        };
        last.ends = Some(Position::after(&steps));
        self.save()?;
        let typed = typed::read(&self.typed_file());
        let [mut setup_files, mut solution_files] = [LabFiles::new(), LabFiles::new()];

        let (mut tasks, mut done) = (Vec::new(), 0);
        for (number, mark) in (1..).zip(&self.plan.tasks) {
            let (begins, ends) = (mark.begins.steps, mark.ends.map_or(steps.len(), |ends| ends.steps));
            tasks.push(DemonstratedTask {
                title: mark.title.clone(),
                instructions: mark.instructions.clone(),
                attachments: self.files_in(&attachments_of(number)),
                setup: Work::of_recording(&steps[done..begins], &typed, true, &mut setup_files),
                solution: Work::of_recording(&steps[begins..ends], &typed, false, &mut solution_files),
            });
            done = ends;
        }
        let Plan { name, language, cluster, .. } = &self.plan;
        Ok(Demonstration { name: name.clone(), language: *language, cluster: cluster.clone(), tasks })
    }

    /// The files of the last draft, as labkit wrote them.
    pub fn written(&self) -> LabFiles {
        self.files_in("written")
    }

    pub fn keep_written(&self, files: &LabFiles) -> Result<(), Failure> {
        self.replace_folder("written", files)
    }

    fn files_in(&self, name: &str) -> LabFiles {
        files_below(&FolderFiles::new(&self.folder), name).0
    }

    fn replace_folder(&self, name: &str, files: &LabFiles) -> Result<(), Failure> {
        let folder = self.folder.join(name);
        if folder.exists() {
            fs::remove_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))?;
        }
        files.iter().try_for_each(|(path, content)| write_file(&folder.join(path), content))
    }
}

/// The folder for the files that the text of a task links to.
fn attachments_of(task: usize) -> String {
    format!("attachments-{task}")
}
