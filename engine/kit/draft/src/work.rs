//! The author's work as steps and files, the way a careful person would write them down.

use labkit_api::json::Json;
use labkit_lint::effect::without_templates;
use labkit_lint::readable;
use labkit_notation::document::to_compact_yaml;
use labkit_steps::{RequestMethod, Step};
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

impl Work {
    pub fn of_manifests(files: LabFiles) -> Work {
        Work { steps: Vec::new(), files }
    }

    /// `recorded` are steps of a live lab, with their times in milliseconds. `taken` has the files of the lab's earlier
    /// work, and gets the new ones.
    pub fn of_recording(
        recorded: &[(u64, Step)],
        typed: &[Typed],
        is_setup: bool,
        taken: &mut LabFiles,
    ) -> Work {
        let mut work = Work::default();
        let (mut rest, mut last_time) = (recorded, None);
        let mut is_rolling_out = false;
        let mut has_written = false;
        while let Some((time, first)) = rest.first() {
            let mut add_file = |name: &str, content: &str| work.add_file(name, content, taken);
            let command =
                typed.iter().find(|typed| !typed.steps.is_empty() && rest.starts_with(&typed.steps));
            let count = command.map_or(1, |command| command.steps.len());
            let changing = Vec::from_iter(
                rest[..count].iter().map(|(_, step)| step).filter(|step| !step.effects.are_none()),
            );
            let as_typed =
                command.filter(|_| !changing.is_empty()).and_then(|command| command.as_steps(&mut add_file));
            let steps = as_typed
                .unwrap_or_else(|| changing.iter().map(|step| from_request(step, &mut add_file)).collect());
            let has_waited = last_time.is_some_and(|last: u64| time.saturating_sub(last) >= PAUSE_MIN_MS);
            let is_edit = |step: &&Step| {
                step.request.as_ref().is_some_and(|request| request.method != RequestMethod::Post)
            };
            let changes_template = changing.iter().any(|step| rolls_out(step) && is_edit(step));
            // A setup may break what has worked, and a command in a container needs that container.
            let needs_time = (is_setup && has_waited && is_edit(&first))
                || (first.exec.is_some() && (has_waited || has_written))
                || (is_rolling_out && changes_template);
            is_rolling_out |= changing.iter().any(|step| rolls_out(step));
            if needs_time && !steps.is_empty() {
                work.steps.push(json!({"wait": PAUSE}));
                has_written = false;
            }
            has_written |= changing.iter().any(|step| step.request.is_some());
            last_time = if steps.is_empty() { last_time } else { Some(*time) };
            work.steps.extend(steps.iter().map(without_pod_names).map(|step| without_templates(&step)));
            rest = &rest[count..];
        }
        work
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

/// A controller records a revision only if it has the time to see it.
fn rolls_out(step: &Step) -> bool {
    let Some(request) = step.request.as_ref().filter(|request| request.path.starts_with("/apis/apps/"))
    else {
        return false;
    };
    let body = request.body.as_ref().unwrap_or(&Value::Null);
    body["spec"].get("template").is_some() || body[0]["path"] == "/spec/template"
}

fn from_request(step: &Step, add_file: &mut impl FnMut(&str, &str) -> String) -> Value {
    let mut step = json!(Step { at: None, outcome: None, task: None, after_task: false, ..readable(step) });
    for verb in ["apply", "replace"] {
        if let Some(manifest) = step.get_mut(verb).and_then(|verb| verb.get_mut("manifest")) {
            // The owner has another uid in a new cluster, where the garbage collector would delete the object.
            manifest.pointer_mut("/metadata").and_then(|metadata| metadata.remove("ownerReferences"));
            let name = format!("{}-{}.yaml", manifest.name(), manifest["kind"].text().to_lowercase());
            step[verb] = json!({"file": add_file(&name, &to_compact_yaml(manifest))});
        }
    }
    step
}

/// In another cluster, the pods of a Deployment have other names.
fn without_pod_names(step: &Value) -> Value {
    let Some(command) = step["kubectl"].as_str() else { return step.clone() };
    let generated = |word: &'_ str| {
        let is_generated = |part: &str| part.chars().all(|letter| GENERATED_LETTERS.contains(letter));
        let (replica_set, suffix) = word.trim_start_matches("pod/").rsplit_once('-')?;
        let (deployment, hash) = replica_set.rsplit_once('-')?;
        let fits = suffix.len() == 5 && hash.len() >= 8 && is_generated(suffix) && is_generated(hash);
        fits.then(|| (word.to_owned(), deployment.to_owned(), hash.to_owned()))
    };
    let Some((word, deployment, hash)) = command.split(' ').find_map(generated) else { return step.clone() };
    let replacement = match command.split(' ').find(|word| ["exec", "delete"].contains(word)) {
        Some("exec") => format!("deployment/{deployment}"),
        Some(_) if word.starts_with("pod/") => format!("pods -l pod-template-hash={hash}"),
        Some(_) => format!("-l pod-template-hash={hash}"),
        None => word.clone(),
    };
    json!({"kubectl": command.replacen(&word, &replacement, 1)})
}

/// Names the work of a task that does not go through objects.
pub(crate) fn unchecked(task: &DemonstratedTask) -> Option<Text> {
    let is_inside = |step: &&Value| {
        ["node", "exec", "etcdRequest"].iter().any(|verb| step.get(verb).is_some())
            || step["kubectl"].text().starts_with("exec ")
    };
    task.solution.steps.iter().find(is_inside)?;
    let title = &task.title;
    Some(text!(
        "`{title}` works on a node, in a container or in etcd. labkit writes goals only for what that does to objects; add an `exec` or `etcd` check for the rest."
    ))
}
