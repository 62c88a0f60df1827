//! Holds a lab while it is being drafted, and runs it with candidate checks. Every run loads the lab from the same
//! files that the author will get.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use labkit_api::json::Json;
use labkit_course::{LabFolder, MemoryFiles, Submission, check_to_yaml, load_lab};
use labkit_lint::effect::{Effect, without_templates};
use labkit_lint::{SEED, manifests};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::to_compact_yaml;
use labkit_notation::duration::LabDuration;
use labkit_replay::{GradedRun, Grading, Keep, SharedStart, for_verdicts, grade, steps_by_task, trusted};
use labkit_reports::report::Report;
use labkit_steps::{Step, Wait};
use labkit_text::{Language, Text, text};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::cluster::Usage;
use crate::names::{id_of_title, title_of_name};
use crate::nodes::{self, Worker};
use crate::objects::{self, Naming, Object};
use crate::work::Work;
use crate::written_check::{list_item, passing_at_once};
use crate::{Demonstration, DraftError, LabFiles, cluster};

/// The time that a check gets to settle. In a draft's runs, it passes once for all checks.
const SETTLING_TIME: LabDuration = LabDuration::seconds(60);

/// The beginning of the ids of the checks that a trial tries.
const TRIED_PREFIX: &str = "try-";

/// The time after a setup in which its pods start.
const SETUP_TIME: &str = "15s";

/// Maximum number of steps that are left out to see whether a check needs them.
const LEFT_OUT_MAX: usize = 20;

const MINUTES_PER_TASK: usize = 10;

/// A lab that is being drafted.
#[derive(Clone)]
pub(crate) struct Bench {
    pub demonstration: Demonstration,
    pub cluster: Value,
    /// The objects that the cluster needs before the author's setup.
    pub add_ons: Vec<Value>,
    /// Empty if the cluster has the workers of its preset, or those that the author has chosen.
    pub workers: Vec<Worker>,
    pub tasks: Vec<WrittenTask>,
    /// The solution up to the task that is being drafted.
    start: Rc<SharedStart>,
}

/// The parts of a task in `lab.yaml` that the draft adds to the demonstration.
#[derive(Debug, Clone)]
pub(crate) struct WrittenTask {
    pub id: String,
    pub checks: Vec<Value>,
    pub may_change: Option<Vec<String>>,
    /// The objects that the solution deletes in order to create them again.
    pub deletes: Vec<String>,
    pub usual_names: BTreeMap<String, String>,
    /// Whether the solution changes an object of the setup, so that finding its mistake is the task.
    pub is_repair: bool,
}

/// The lab up to one task, with checks that are being tried there.
pub(crate) struct Trial {
    lab: LabFolder,
    index: usize,
    /// The steps of the solution in each task.
    solution: Vec<Vec<Step>>,
    /// The number of checks, including those that did not load.
    count: usize,
    start: Rc<SharedStart>,
}

/// The end of a run.
#[derive(Serialize, Deserialize)]
pub(crate) struct Run {
    /// For each check that was tried, whether it has passed.
    pub passed: Vec<bool>,
    pub objects: Vec<Value>,
    pub report: Report,
}

impl Bench {
    pub fn new(demonstration: Demonstration) -> Bench {
        let mut tasks: Vec<WrittenTask> = Vec::new();
        for (number, task) in (1..).zip(&demonstration.tasks) {
            let id = id_of_title(&task.title);
            let is_free = id.starts_with(char::is_alphabetic) && tasks.iter().all(|earlier| earlier.id != id);
            let id = if is_free { id } else { format!("task-{number}") };
            tasks.push(WrittenTask {
                id,
                checks: vec![passing_at_once()],
                may_change: None,
                deletes: Vec::new(),
                usual_names: BTreeMap::new(),
                is_repair: false,
            });
        }
        let cluster = cluster::for_demonstration(demonstration.cluster.as_ref());
        let start = Rc::new(SharedStart::new(Keep::Observation));
        let workers = demonstration.workers.clone();
        let mut bench =
            Bench { demonstration, cluster, add_ons: Vec::new(), workers: Vec::new(), tasks, start };
        bench.set_workers(workers);
        bench
    }

    /// Whether students submit manifests, as opposed to working in the lab's cluster.
    pub fn is_assignment(&self) -> bool {
        matches!(&self.demonstration.tasks[..], [only] if only.solution.steps.is_empty() && !only.solution.files.is_empty())
    }

    fn set_workers(&mut self, workers: Vec<Worker>) {
        let is_chosen =
            self.demonstration.cluster.as_ref().is_some_and(|chosen| chosen.get("nodes").is_some());
        if !workers.is_empty() && !is_chosen {
            self.cluster = cluster::with_workers(&self.cluster, workers.len());
            self.workers = workers;
        }
    }

    /// Gives the lab its own cluster. Returns a note if labkit does not know some of its images.
    pub fn shrink_cluster(&mut self) -> Result<Option<Text>, DraftError> {
        let mut objects = Vec::new();
        for index in 0..self.tasks.len() {
            let (_, task_objects) = self.solve(index)?;
            objects.extend(task_objects);
        }
        let usage = if self.is_assignment() { Usage::Homework } else { Usage::Lab };
        self.cluster = cluster::for_lab(self.demonstration.cluster.as_ref(), &objects, usage);
        if self.is_assignment() {
            let workers = std::mem::take(&mut self.workers);
            self.set_workers(if workers.is_empty() { nodes::workers_for(&objects) } else { workers });
        }
        self.add_ons = cluster::missing_storage_classes(&objects);
        let images: BTreeSet<String> =
            objects.iter().flat_map(|object| cluster::unknown_images(&object.manifest)).collect();
        if images.is_empty() {
            return Ok(None);
        }
        let names = images.into_iter().collect::<Vec<_>>().join(", ");
        Ok(Some(text!(
            "labkit does not know the images {names}. A stand-in answers on their ports; if your tasks need more, declare them in lab.yaml."
        )))
    }

    /// All files, with a page that only names the tasks.
    pub fn files(&self) -> LabFiles {
        let mut files = LabFiles::new();
        let mut steps = Vec::new();
        for (task, written) in self.demonstration.tasks.iter().zip(&self.tasks) {
            for (folder, work) in [("setup", &task.setup), ("solution", &task.solution)] {
                for (name, content) in &work.files {
                    files.insert(format!("{folder}/{name}"), content.clone());
                }
            }
            for (index, step) in task.solution.steps.iter().enumerate() {
                let mut named =
                    if index == 0 && self.tasks.len() > 1 { json!({"task": written.id}) } else { json!({}) };
                // A merge patch would drop the nulls, with which a step removes a field.
                for (key, value) in step.entries() {
                    named[key] = value.clone();
                }
                steps.push(named);
            }
        }
        if !steps.is_empty() {
            let name = &self.demonstration.name;
            let solution =
                json!({"apiVersion": "labkit.dev/v1", "kind": "Submission", "lab": name, "steps": steps});
            files.insert("solution/submission.yaml".to_owned(), to_compact_yaml(&solution).into_bytes());
        }
        let page: String = self.tasks.iter().map(|task| format!("{{{{task {}}}}}\n\n", task.id)).collect();
        files.insert(self.demonstration.language.markdown_file("README"), page.into_bytes());
        files.insert("lab.yaml".to_owned(), self.lab_yaml().into_bytes());
        files
    }

    pub fn title(&self) -> String {
        match &self.demonstration.tasks[..] {
            [only] => only.title.clone(),
            _ => title_of_name(&self.demonstration.name),
        }
    }

    /// A text in the form that `lab.yaml` has for the author's language.
    fn localized(&self, text: &str) -> Value {
        let text = without_templates(&json!(text));
        match self.demonstration.language {
            Language::En => text,
            language => json!({language.code(): text}),
        }
    }

    pub fn title_of(&self, text: &Text) -> Value {
        self.localized(&text.in_language(self.demonstration.language))
    }

    fn lab_yaml(&self) -> String {
        let mut lab = json!({
            "apiVersion": "labkit.dev/v1",
            "kind": "Lab",
            "metadata": {"name": self.demonstration.name},
            "title": self.localized(&self.title()),
            "minutes": MINUTES_PER_TASK * self.tasks.len(),
            "cluster": self.cluster,
        });
        let to_yaml = if self.is_assignment() { check_to_yaml } else { to_compact_yaml };
        let mut tasks = String::new();
        for (index, (demonstrated, written)) in self.demonstration.tasks.iter().zip(&self.tasks).enumerate() {
            let mut task = json!({"id": written.id, "title": self.localized(&demonstrated.title)});
            let mut setup = Vec::new();
            if index == 0 {
                setup.extend(nodes::setup(&self.workers));
                setup.extend(self.add_ons.iter().map(|object| json!({"apply": {"manifest": object}})));
            }
            setup.extend(setup_steps(&demonstrated.setup));
            if !setup.is_empty() {
                let owner = if index == 0 { &mut lab } else { &mut task };
                owner["setup"] = json!(setup);
            }
            if let Some(may_change) = &written.may_change {
                task["mayChange"] = json!(may_change);
            }
            if !written.deletes.is_empty() {
                task["deletes"] = json!(written.deletes);
            }
            if written.is_repair {
                task["puzzle"] = json!(true);
            }
            let mut head = to_compact_yaml(&task);
            if !written.usual_names.is_empty() {
                head += &check_to_yaml(&json!({"usualNames": written.usual_names}));
            }
            let checks: String = written.checks.iter().map(|check| list_item(&to_yaml(check))).collect();
            tasks += &list_item(&format!("{head}checks:\n{checks}"));
        }
        format!("{}tasks:\n{tasks}", to_compact_yaml(&lab))
    }

    pub fn load(&self) -> Result<LabFolder, DraftError> {
        self.try_to_load().map_err(DraftError::Files)
    }

    fn try_to_load(&self) -> Result<LabFolder, Vec<Diagnostic>> {
        let name = &self.demonstration.name;
        let files = self.files().into_iter().map(|(path, content)| (format!("{name}/{path}"), content));
        load_lab(&MemoryFiles(files.collect()), name)?.with_valid_submissions()
    }

    /// Loads the lab with other checks in a task. Those that the loader refuses never pass.
    pub fn trial(&self, index: usize, checks: &[Value]) -> Result<Trial, DraftError> {
        let mut bench = self.clone();
        let tried = checks.iter().enumerate().map(|(number, check)| tried_check(number, check));
        bench.tasks[index].checks = tried.chain([passing_at_once()]).collect();
        loop {
            let problems = match bench.try_to_load() {
                Ok(mut lab) => {
                    let mut steps = steps_by_task(&lab.lab, &lab.solution.steps);
                    let solution = (0..=index).map(|task| steps.remove(&task).unwrap_or_default()).collect();
                    lab.lab.tasks.truncate(index + 1);
                    return Ok(Trial { lab, index, solution, count: checks.len(), start: bench.start });
                }
                Err(problems) => problems,
            };
            let refused_ids: Vec<String> = problems.iter().filter_map(id_of_check_at).collect();
            let checks = &mut bench.tasks[index].checks;
            let count_before = checks.len();
            checks.retain(|tried| !refused_ids.iter().any(|id| tried["id"] == *id));
            if checks.len() == count_before {
                return Err(DraftError::Files(problems));
            }
        }
    }

    /// Runs a task with and without its solution.
    pub fn solve(&self, index: usize) -> Result<(Effect, Vec<Object>), DraftError> {
        let trial = self.trial(index, &[])?;
        let effect = Effect::between(trial.run(Vec::new()).objects, trial.run_solution().objects);
        let typed: Vec<Value> = trial.solution().iter().flat_map(manifests).collect();
        let naming = if index + 1 == self.tasks.len() { Naming::Student } else { Naming::Author };
        let objects = objects::of_effect(&effect, &typed, naming, self.demonstration.strictness);
        Ok((effect, objects))
    }

    /// Grades the solution with the finished lab, and returns what lint would refuse: failed checks, and gaps of the
    /// simulation.
    pub fn problems(&self) -> Result<Vec<Text>, DraftError> {
        let lab = self.load()?;
        let report = grade(&lab, &lab.solution, &trusted("draft", SEED));
        let failed = report.checks().filter(|(_, check)| !check.verdict.is_good());
        let mut problems: Vec<Text> =
            failed.map(|(_, check)| text!("your solution fails the check `{id}`", id = check.id)).collect();
        for gap in report.gaps.iter().filter(|gap| !gap.is_offline && !gap.is_stand_in) {
            problems.push(text!(
                "labkit differs from a real cluster here, so no check tests this part of your task: {gap}",
                gap = gap.text
            ));
        }
        Ok(problems)
    }

    /// Removes the steps of the solution that fail in a new cluster, and returns a note for each. Such a step may, for
    /// example, name a pod that has another name there.
    pub fn leave_out_failing_steps(&mut self) -> Result<Vec<Text>, DraftError> {
        let run = self.trial(self.tasks.len() - 1, &[])?.run_solution();
        if let Some(bug) = run.report.bugs.first() {
            return Err(DraftError::Other(text!("the setup does not work in a new cluster: {bug}")));
        }
        let lab = self.load()?;
        let mut failed = Vec::new();
        for step in &run.report.steps {
            if let Some(error) = step.error_text() {
                failed.push((&step.command, error));
            }
        }
        // The loaded steps are those of all tasks, in the same order.
        let mut loaded = lab.solution.steps.iter();
        let mut notes = Vec::new();
        for task in &mut self.demonstration.tasks {
            for step in std::mem::take(&mut task.solution.steps) {
                let command = loaded.next().map(Step::command).unwrap_or_default();
                match failed.iter().find(|(failed_command, _)| **failed_command == command) {
                    Some((_, error)) => {
                        notes.push(text!(
                            "`{command}` is left out, because it fails in a new cluster: {error}"
                        ));
                    }
                    None => task.solution.steps.push(step),
                }
            }
        }
        // A folder of manifests has no steps to leave out.
        if notes.is_empty() {
            notes.extend(failed.iter().map(|(_, error)| {
                text!("a part of the solution cannot be applied, and has no check: {error}")
            }));
        }
        Ok(notes)
    }
}

impl Trial {
    pub fn solution(&self) -> &[Step] {
        &self.solution[self.index]
    }

    pub fn run_solution(&self) -> Run {
        self.run(self.solution().to_vec())
    }

    /// The commands of the solution without which all checks still pass. Each takes a run.
    pub fn unneeded_commands(&self) -> Vec<String> {
        let steps = self.solution();
        let mut commands = Vec::new();
        for (index, step) in steps.iter().enumerate().take(LEFT_OUT_MAX) {
            if steps.len() == 1 || step.wait.is_some() || step.fast_forward.is_some() {
                continue;
            }
            let others = [&steps[..index], &steps[index + 1..]].concat();
            if !self.run(others).passed.contains(&false) {
                commands.push(step.command());
            }
        }
        commands
    }

    /// Runs the solution of the earlier tasks, and then these steps.
    pub fn run(&self, steps: Vec<Step>) -> Run {
        let id = &self.lab.lab.tasks[self.index].id;
        let earlier = self.solution[..self.index].iter().flatten().cloned();
        let wait = Step { wait: Some(Wait::For(SETTLING_TIME)), ..Step::default() };
        let steps = steps.into_iter().chain([wait]).map(|step| Step { task: Some(id.clone()), ..step });
        let submission = Submission { steps: earlier.chain(steps).collect(), ..self.lab.solution.clone() };
        let options = for_verdicts("draft", SEED);
        // Runs can share their start only if they have the same deadline.
        let grading =
            Grading { submission: &submission, ..Grading::of(&self.lab, &self.lab.solution, &options) };
        self.start.grade(grading, self.index, |run| self.end_of(run))
    }

    fn end_of(&self, GradedRun { report, observation, .. }: GradedRun) -> Run {
        let has_passed = |number: usize| {
            let mut checks = report.tasks[self.index].checks.iter();
            checks.any(|check| check.id == tried_id(number) && check.verdict.is_good())
        };
        Run { passed: (0..self.count).map(has_passed).collect(), objects: observation.objects(), report }
    }
}

fn tried_id(number: usize) -> String {
    format!("{TRIED_PREFIX}{number}")
}

/// Completes the condition of a goal to a check that a trial can evaluate.
fn tried_check(number: usize, condition: &Value) -> Value {
    let mut check = json!({"id": tried_id(number), "title": "try", "points": 1});
    if condition.get("when").is_none() {
        check["eventually"] = json!("1s");
    }
    for (key, value) in condition.entries() {
        check[key] = value.clone();
    }
    check
}

/// The id of the tried check in which the loader has found a problem.
fn id_of_check_at(problem: &Diagnostic) -> Option<String> {
    let lines: Vec<_> = problem.source.lines().take(problem.line).collect();
    let id = lines.iter().rev().find_map(|line| line.trim_start().strip_prefix("- id: "))?;
    id.starts_with(TRIED_PREFIX).then(|| id.to_owned())
}

/// The field `file` of a step's verb, as in `apply: {file: web.yaml}`.
fn file_of_step(step: &mut Value) -> Option<&mut Value> {
    let verb = step.as_object_mut()?.values_mut().next()?;
    verb.get_mut("file")
}

/// Returns the steps of a setup as they are written in `lab.yaml`, with a final wait.
fn setup_steps(setup: &Work) -> Vec<Value> {
    if setup.is_empty() {
        return Vec::new();
    }
    let mut steps = setup.steps.clone();
    for step in &mut steps {
        if let Some(file) = file_of_step(step) {
            *file = format!("setup/{}", file.text()).into();
        }
    }
    if steps.is_empty() {
        steps.push(json!({"apply": {"file": "setup"}}));
    }
    steps.push(json!({"wait": SETUP_TIME}));
    steps
}
