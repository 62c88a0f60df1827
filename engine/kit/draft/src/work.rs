//! The author's work as steps and files, the way a careful person would write them down.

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
const GENERATED_LETTERS: &str = "bcdfghjklmnpqrstvwxz2456789";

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

    /// `recorded` are steps of a live lab. `taken` has the files of the lab's earlier work, and gets the new ones.
    pub(crate) fn of_recording(
        recorded: &[TimedStep],
        typed: &[Typed],
        purpose: Purpose,
        taken: &mut LabFiles,
    ) -> Work {
        let mut work = Work::default();
        let mut rest = recorded;
        let mut last_time: Option<u64> = None;
        let mut is_rolling_out = false;
        let mut has_written = false;
        while let Some(TimedStep { at_ms: time, step: first }) = rest.first() {
            // One typed command can stand for several recorded steps.
            let command =
                typed.iter().find(|typed| !typed.steps.is_empty() && rest.starts_with(&typed.steps));
            let count = command.map_or(1, |command| command.steps.len());
            let changing: Vec<&Step> = rest[..count]
                .iter()
                .map(|timed| &timed.step)
                .filter(|step| !step.effects.are_none())
                .collect();
            let steps = work.steps_for(command, &changing, taken);

            let has_waited = last_time.is_some_and(|last| time.saturating_sub(last) >= PAUSE_MIN_MS);
            let may_break_earlier_work = purpose == Purpose::Setup && has_waited && is_edit(first);
            let needs_container = first.exec.is_some() && (has_waited || has_written);
            let interrupts_rollout =
                is_rolling_out && changing.iter().any(|step| rolls_out(step) && is_edit(step));
            if !steps.is_empty() {
                if may_break_earlier_work || needs_container || interrupts_rollout {
                    work.steps.push(json!({"wait": PAUSE}));
                    has_written = false;
                }
                last_time = Some(*time);
            }
            is_rolling_out |= changing.iter().any(|step| rolls_out(step));
            has_written |= changing.iter().any(|step| step.request.is_some());

            for step in &steps {
                work.steps.push(without_templates(&without_pod_names(step)));
            }
            rest = &rest[count..];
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
        let name = names.find(is_free).expect("the names do not end");
        taken.insert(name.clone(), content.clone());
        self.files.insert(name.clone(), content);
        name
    }
}

fn is_edit(step: &Step) -> bool {
    step.request.as_ref().is_some_and(|request| request.method != RequestMethod::Post)
}

/// A controller records a revision only if it has the time to see it.
fn rolls_out(step: &Step) -> bool {
    let Some(request) = step.request.as_ref().filter(|request| request.path.starts_with("/apis/apps/"))
    else {
        return false;
    };
    let body = request.body.as_ref().unwrap_or(&Value::Null);
    // The body is an object, or the operations of a JSON patch.
    body.pointer("/spec/template").is_some() || body[0]["path"] == "/spec/template"
}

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

/// In another cluster, the pods of a Deployment have other names.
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
        let fits = suffix.len() == 5 && hash.len() >= 8 && is_generated(suffix) && is_generated(hash);
        fits.then_some(GeneratedPod { word, deployment, hash })
    }
}

/// Names the work of a task that does not go through objects.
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
