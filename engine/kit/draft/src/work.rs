//! Converts the author's recorded work to the steps and files of a lab, as a person would have written them.

use labkit_api::json::Json;
use labkit_lint::effect::{kind_of, without_templates};
use labkit_lint::readable;
use labkit_notation::document::to_compact_yaml;
use labkit_steps::{RequestMethod, Step, TimedStep};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use crate::typed::Typed;
use crate::{DemonstratedTask, LabFiles};

/// If the author has waited this long before a step that builds on earlier ones, the lab waits too.
const PAUSE_MIN_MS: u64 = 2000;
const PAUSE: &str = "15s";

/// The letters of the names that Kubernetes generates.
pub(crate) const GENERATED_LETTERS: &str = "bcdfghjklmnpqrstvwxz2456789";
const POD_SUFFIX_LENGTH: usize = 5;
const TEMPLATE_HASH_LENGTH_MIN: usize = 8;

/// A setup, or the solution of a task. Without steps, the files are a folder of manifests.
#[derive(Debug, Clone, Default)]
pub struct Work {
    /// As they are written in YAML.
    pub(crate) steps: Vec<Value>,
    pub(crate) files: LabFiles,
}

/// The part of a task that a recording becomes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Setup,
    Solution,
}

impl Work {
    pub fn of_manifests(files: LabFiles) -> Work {
        Work { steps: Vec::new(), files }
    }

    /// Converts the steps that a live lab has recorded. `taken` has the files of the lab's earlier work, and gets the
    /// new ones.
    pub(crate) fn of_recording(
        recorded: &[TimedStep],
        typed: &[Typed],
        purpose: Purpose,
        taken: &mut LabFiles,
    ) -> Work {
        let mut work = Work::default();
        let mut pacing = Pacing { purpose, last_ms: None, is_rolling_out: false, has_written: false };
        let mut rest = recorded;
        while let Some(first) = rest.first() {
            // One typed command can stand for several recorded steps.
            let command =
                typed.iter().find(|typed| !typed.steps.is_empty() && rest.starts_with(&typed.steps));
            let (of_command, later) = rest.split_at(command.map_or(1, |command| command.steps.len()));
            let changing: Vec<&Step> =
                of_command.iter().map(|timed| &timed.step).filter(|step| !step.effects.are_none()).collect();
            let steps = work.steps_for(command, &changing, taken);
            if !steps.is_empty() {
                if pacing.needs_pause(first, &changing) {
                    work.steps.push(json!({"wait": PAUSE}));
                    pacing.has_written = false;
                }
                pacing.last_ms = Some(first.at_ms);
            }
            pacing.note_changes(&changing);
            work.steps.extend(steps.iter().map(|step| without_templates(&without_pod_names(step))));
            rest = later;
        }
        work
    }

    /// Returns the steps that replay some recorded ones, and adds their files. The command as it was typed is preferred.
    fn steps_for(&mut self, command: Option<&Typed>, changing: &[&Step], taken: &mut LabFiles) -> Vec<Value> {
        if changing.is_empty() {
            return Vec::new();
        }
        let mut add_file = |name: &str, content: &str| self.add_file(name, content, taken);
        if let Some(steps) = command.and_then(|command| command.as_steps(&mut add_file)) {
            return steps;
        }
        changing.iter().map(|step| from_request(step, &mut add_file)).collect()
    }

    pub fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.files.is_empty()
    }

    /// Returns the file's name in the lab. A file that was edited between two commands is kept twice.
    fn add_file(&mut self, path: &str, content: &str, taken: &mut LabFiles) -> String {
        let name = path.rsplit('/').next().unwrap_or(path);
        let (stem, ending) = name.rsplit_once('.').unwrap_or((name, "yaml"));
        let content = content.replace("${", "$${").into_bytes();
        let mut names = [format!("{stem}.{ending}")]
            .into_iter()
            .chain((2..).map(|number| format!("{stem}-{number}.{ending}")));
        let is_free = |name: &String| {
            name != "submission.yaml" && taken.get(name).is_none_or(|earlier| *earlier == content)
        };
        let name = names.find(is_free).expect("there are more numbers than files");
        taken.insert(name.clone(), content.clone());
        self.files.insert(name.clone(), content);
        name
    }
}

/// Decides where a replay has to wait for the cluster. Unlike the author, it sends its commands without delay.
struct Pacing {
    purpose: Purpose,
    /// The time of the last command that was kept.
    last_ms: Option<u64>,
    /// Whether an earlier command has written a pod template.
    is_rolling_out: bool,
    /// Whether a command has written to the API since the last pause.
    has_written: bool,
}

impl Pacing {
    /// Whether a command needs a pause before it. `first` is its first step, and `changing` are those with an effect.
    fn needs_pause(&self, first: &TimedStep, changing: &[&Step]) -> bool {
        let has_waited =
            self.last_ms.is_some_and(|last_ms| first.at_ms.saturating_sub(last_ms) >= PAUSE_MIN_MS);
        let may_break_earlier_work = self.purpose == Purpose::Setup && has_waited && is_edit(&first.step);
        let needs_container = first.step.exec.is_some() && (has_waited || self.has_written);
        // A controller records a revision only if it has the time to see it.
        let interrupts_rollout =
            self.is_rolling_out && changing.iter().any(|step| rolls_out(step) && is_edit(step));
        may_break_earlier_work || needs_container || interrupts_rollout
    }

    fn note_changes(&mut self, changing: &[&Step]) {
        self.is_rolling_out |= changing.iter().any(|step| rolls_out(step));
        self.has_written |= changing.iter().any(|step| step.request.is_some());
    }
}

fn is_edit(step: &Step) -> bool {
    step.request.as_ref().is_some_and(|request| request.method != RequestMethod::Post)
}

/// Whether a step writes the pod template of a workload.
fn rolls_out(step: &Step) -> bool {
    let Some(request) = step.request.as_ref().filter(|request| request.path.starts_with("/apis/apps/"))
    else {
        return false;
    };
    let body = request.body.as_ref().unwrap_or(&Value::Null);
    // The body is an object, or the operations of a JSON patch.
    body.pointer("/spec/template").is_some() || body[0]["path"] == "/spec/template"
}

/// Converts a recorded request to a readable step. Its manifest, if it has one, moves into a file.
fn from_request(step: &Step, add_file: &mut impl FnMut(&str, &str) -> String) -> Value {
    let mut step = json!(Step { at: None, outcome: None, task: None, after_task: false, ..readable(step) });
    for verb in ["apply", "replace"] {
        if let Some(manifest) = step.get_mut(verb).and_then(|verb| verb.get_mut("manifest")) {
            // The owner has another uid in a new cluster, where the garbage collector would delete the object.
            if let Some(metadata) = manifest.get_mut("metadata") {
                metadata.remove("ownerReferences");
            }
            let name = format!("{}-{}.yaml", manifest.name(), kind_of(manifest).to_lowercase());
            step[verb] = json!({"file": add_file(&name, &to_compact_yaml(manifest))});
        }
    }
    step
}

/// Replaces the name of a Deployment's pod in a kubectl command, because the pod has another one in a new cluster.
fn without_pod_names(step: &Value) -> Value {
    let Some(command) = step["kubectl"].as_str() else { return step.clone() };
    let Some(GeneratedPod { word, deployment, hash }) = command.split(' ').find_map(GeneratedPod::parse)
    else {
        return step.clone();
    };
    let replacement = match command.split(' ').find(|word| ["exec", "delete"].contains(word)) {
        Some("exec") => format!("deployment/{deployment}"),
        Some(_) if word.starts_with("pod/") => format!("pods -l pod-template-hash={hash}"),
        Some(_) => format!("-l pod-template-hash={hash}"),
        None => word.to_owned(),
    };
    json!({"kubectl": command.replacen(word, &replacement, 1)})
}

/// A word of a command that names a pod of a Deployment: `pod/web-5d4f8c7b96-x2v7k`.
struct GeneratedPod<'a> {
    word: &'a str,
    deployment: &'a str,
    /// The hash of the pod template.
    hash: &'a str,
}

impl GeneratedPod<'_> {
    fn parse(word: &str) -> Option<GeneratedPod<'_>> {
        let is_generated = |part: &str| part.chars().all(|letter| GENERATED_LETTERS.contains(letter));
        let (replica_set, suffix) = word.trim_start_matches("pod/").rsplit_once('-')?;
        let (deployment, hash) = replica_set.rsplit_once('-')?;
        let fits = suffix.len() == POD_SUFFIX_LENGTH
            && hash.len() >= TEMPLATE_HASH_LENGTH_MIN
            && is_generated(suffix)
            && is_generated(hash);
        fits.then_some(GeneratedPod { word, deployment, hash })
    }
}

/// Returns a note if a task's solution acts on a node, in a container or in etcd, where no goal can check it.
pub(crate) fn unchecked(task: &DemonstratedTask) -> Option<Text> {
    let is_inside = |step: &Value| {
        ["node", "exec", "etcdRequest"].iter().any(|verb| step.get(verb).is_some())
            || step["kubectl"].text().starts_with("exec ")
    };
    if !task.solution.steps.iter().any(is_inside) {
        return None;
    }
    let title = &task.title;
    Some(text!(
        "`{title}` works on a node, in a container or in etcd. labkit writes goals only for what that does to objects; add an `exec` or `etcd` check for the rest."
    ))
}
