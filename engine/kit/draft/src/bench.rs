//! The lab while it is being written. Every run loads it from the files that the author will get.

use labkit_api::json::Json;
use labkit_course::{LabFolder, MemoryFiles, Submission, load_lab};
use labkit_lint::effect::Effect;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::to_compact_yaml;
use labkit_replay::{GradedRun, Grading, Keep, for_verdicts, steps_by_task};
use labkit_reports::report::Report;
use labkit_steps::Step;
use labkit_text::{Language, Text, text};
use serde_json::{Value, json};

use crate::names::{slug, title_of_name};
use crate::work::Work;
use crate::{Demonstration, DraftError, LabFiles, cluster};

/// The time that a check gets to settle. In a draft's runs, it passes once for all checks.
const SETTLING_TIME: &str = "60s";

/// The time after a setup in which its pods start.
const SETUP_TIME: &str = "15s";

const MINUTES_PER_TASK: usize = 10;

/// Maximum number of words in the id of a task.
const ID_WORDS_MAX: usize = 3;

#[derive(Debug, Clone)]
pub(crate) struct Bench {
    pub demonstration: Demonstration,
    pub cluster: Value,
    /// The objects that the cluster needs before the author's setup.
    pub add_ons: Vec<Value>,
    pub tasks: Vec<WrittenTask>,
}

#[derive(Debug, Clone)]
pub(crate) struct WrittenTask {
    id: String,
    pub checks: Vec<Value>,
    pub may_change: Option<Vec<String>>,
}

/// The lab up to one task, with checks that are being tried there.
pub(crate) struct Trial {
    lab: LabFolder,
    index: usize,
    /// The steps of the solution in each task.
    solution: Vec<Vec<Step>>,
    /// The number of checks, including those that did not load.
    count: usize,
}

/// The end of a run.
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
            let words = slug(&task.title);
            let words = words
                .split('-')
                .filter(|word| !["a", "an", "the", "and", "for", "in", "of", "to", "with"].contains(word));
            let id = Vec::from_iter(words.take(ID_WORDS_MAX)).join("-");
            let is_free = id.starts_with(char::is_alphabetic) && tasks.iter().all(|earlier| earlier.id != id);
            let id = if is_free { id } else { format!("task-{number}") };
            tasks.push(WrittenTask { id, checks: vec![placeholder()], may_change: None });
        }
        let cluster = cluster::for_demonstration(demonstration.cluster.as_ref());
        Bench { demonstration, cluster, add_ons: Vec::new(), tasks }
    }

    /// Gives the lab its own cluster. Returns a note if labkit does not know some of its images.
    pub fn shrink_cluster(&mut self) -> Result<Option<Text>, DraftError> {
        let mut stored = Vec::new();
        for index in 0..self.tasks.len() {
            stored.extend(self.trial(index, &[])?.run_solution().objects);
        }
        let needs = cluster::needs(self.demonstration.cluster.as_ref(), &stored);
        self.cluster = needs.cluster;
        self.add_ons = needs.add_ons;
        Ok(needs.note)
    }

    /// All files, with a page that only names the tasks.
    pub fn files(&self) -> LabFiles {
        let mut files = LabFiles::new();
        let mut steps = Vec::new();
        for (task, written) in self.demonstration.tasks.iter().zip(&self.tasks) {
            for (folder, work) in [("setup", &task.setup), ("solution", &task.solution)] {
                files.extend(
                    work.files.iter().map(|(name, content)| (format!("{folder}/{name}"), content.clone())),
                );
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
        files.insert("lab.yaml".to_owned(), to_compact_yaml(&self.document()).into_bytes());
        files
    }

    pub fn title(&self) -> String {
        match &self.demonstration.tasks[..] {
            [only] => only.title.clone(),
            _ => title_of_name(&self.demonstration.name),
        }
    }

    /// A text in the form that `lab.yaml` has for the author's language.
    pub fn written(&self, text: &str) -> Value {
        match self.demonstration.language {
            Language::En => json!(text),
            language => json!({language.code(): text}),
        }
    }

    pub fn title_of(&self, text: &Text) -> Value {
        self.written(&text.in_language(self.demonstration.language))
    }

    fn document(&self) -> Value {
        let mut lab = json!({
            "apiVersion": "labkit.dev/v1",
            "kind": "Lab",
            "metadata": {"name": self.demonstration.name},
            "title": self.written(&self.title()),
            "minutes": MINUTES_PER_TASK * self.tasks.len(),
            "cluster": self.cluster,
        });
        let mut tasks = Vec::new();
        for (demonstrated, written) in self.demonstration.tasks.iter().zip(&self.tasks) {
            let mut task = json!({"id": written.id, "title": self.written(&demonstrated.title)});
            let add_ons = if tasks.is_empty() { &self.add_ons[..] } else { &[] };
            let mut setup =
                Vec::from_iter(add_ons.iter().map(|object| json!({"apply": {"manifest": object}})));
            setup.extend(setup_steps(&demonstrated.setup));
            if !setup.is_empty() {
                let owner = if tasks.is_empty() { &mut lab } else { &mut task };
                owner["setup"] = json!(setup);
            }
            if let Some(may_change) = &written.may_change {
                task["mayChange"] = json!(may_change);
            }
            task["checks"] = json!(written.checks);
            tasks.push(task);
        }
        lab["tasks"] = json!(tasks);
        lab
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
        let numbered = |(number, check): (usize, &Value)| {
            let mut tried = json!({"id": format!("try-{number}"), "title": "try", "points": 1});
            if ["when", "always", "changed"].iter().all(|field| check.get(field).is_none()) {
                tried["eventually"] = json!("1s");
            }
            check.as_object().into_iter().flatten().for_each(|(key, value)| tried[key] = value.clone());
            tried
        };
        let mut bench = self.clone();
        bench.tasks[index].checks = checks.iter().enumerate().map(numbered).chain([placeholder()]).collect();
        loop {
            let problems = match bench.try_to_load() {
                Ok(mut lab) => {
                    let mut steps = steps_by_task(&lab.lab, &lab.solution.steps);
                    let solution = (0..=index).map(|task| steps.remove(&task).unwrap_or_default()).collect();
                    lab.lab.tasks.truncate(index + 1);
                    return Ok(Trial { lab, index, solution, count: checks.len() });
                }
                Err(problems) => problems,
            };
            let refused = Vec::from_iter(problems.iter().filter_map(id_of_check_at));
            let checks = &mut bench.tasks[index].checks;
            if checks.extract_if(.., |check| refused.iter().any(|id| check["id"] == *id)).count() == 0 {
                return Err(DraftError::Files(problems));
            }
        }
    }

    pub fn effect(&self, index: usize) -> Result<Effect, DraftError> {
        let trial = self.trial(index, &[])?;
        Ok(Effect::between(trial.run(Vec::new()).objects, trial.run_solution().objects))
    }

    /// Lint refuses a solution that meets a gap of the simulation.
    pub fn gaps(&self) -> Result<Vec<Text>, DraftError> {
        let gaps = self.trial(self.tasks.len() - 1, &[])?.run_solution().report.gaps;
        let note = |gap: Text| {
            text!("take this out of the solution and the text, because no check can test it: {gap}")
        };
        Ok(gaps.into_iter().filter(|gap| !gap.is_offline).map(|gap| note(gap.text)).collect())
    }

    /// A command can fail in a new cluster, for example because it names a pod that has another name there.
    pub fn leave_out_failing_steps(&mut self) -> Result<Vec<Text>, DraftError> {
        let run = self.trial(self.tasks.len() - 1, &[])?.run_solution();
        if let Some(bug) = run.report.bugs.first() {
            return Err(DraftError::Other(text!("the setup does not work in a new cluster: {bug}")));
        }
        let lab = self.load()?;
        let failed = Vec::from_iter(
            run.report.steps.iter().filter_map(|step| Some((&step.command, step.error_text()?))),
        );
        let mut loaded = lab.solution.steps.iter();
        let mut notes = Vec::new();
        for task in &mut self.demonstration.tasks {
            task.solution.steps.retain(|_| {
                let command = loaded.next().map(Step::command).unwrap_or_default();
                let error = failed.iter().find(|(own, _)| **own == command).map(|(_, error)| error);
                notes.extend(error.map(|error| {
                    text!("`{command}` is left out, because it fails in a new cluster: {error}")
                }));
                error.is_none()
            });
        }
        match failed.first() {
            Some((_, error)) if notes.is_empty() => {
                Err(DraftError::Other(text!("the solution cannot be applied: {error}")))
            }
            _ => Ok(notes),
        }
    }
}

impl Trial {
    pub fn solution(&self) -> &[Step] {
        &self.solution[self.index]
    }

    pub fn run_solution(&self) -> Run {
        self.run(self.solution().to_vec())
    }

    /// Runs the solution of the earlier tasks, and then these steps.
    pub fn run(&self, own: Vec<Step>) -> Run {
        let id = &self.lab.lab.tasks[self.index].id;
        let earlier = self.solution[..self.index].iter().flatten().cloned();
        let wait: Step = serde_json::from_value(json!({"wait": SETTLING_TIME})).expect("the step is valid");
        let own = own.into_iter().chain([wait]).map(|step| Step { task: Some(id.clone()), ..step });
        let submission = Submission { steps: earlier.chain(own).collect(), ..self.lab.solution.clone() };
        let GradedRun { report, observation, .. } =
            Grading::of(&self.lab, &submission, &for_verdicts("draft", 1)).run(Keep::Observation);
        let has_passed = |number: usize| {
            let mut checks = report.tasks[self.index].checks.iter();
            checks.any(|check| check.id == format!("try-{number}") && check.verdict.is_good())
        };
        Run { passed: (0..self.count).map(has_passed).collect(), objects: observation.objects(), report }
    }
}

/// A task needs a check.
fn placeholder() -> Value {
    json!({"id": "placeholder", "points": 1, "has": "namespace/default"})
}

fn id_of_check_at(problem: &Diagnostic) -> Option<String> {
    let lines = Vec::from_iter(problem.source.lines().take(problem.line));
    let id = lines.iter().rev().find_map(|line| line.trim_start().strip_prefix("- id: "))?;
    id.starts_with("try-").then(|| id.to_owned())
}

fn setup_steps(setup: &Work) -> Vec<Value> {
    if setup.is_empty() {
        return Vec::new();
    }
    let mut steps = setup.steps.clone();
    for file in steps.iter_mut().filter_map(|step| step.as_object_mut()?.values_mut().next()?.get_mut("file"))
    {
        *file = format!("setup/{}", file.as_str().unwrap_or_default()).into();
    }
    if steps.is_empty() {
        steps.push(json!({"apply": {"file": "setup"}}));
    }
    steps.push(json!({"wait": SETUP_TIME}));
    steps
}
