//! Enters the commands of a lesson in the simulation, as a reader would. It adapts those that cannot work as they are
//! written, and observes what each one changes.
//!
//! - `player`: enters the commands. `state`: the objects between them. `causes`: explains the failures.
//! - `supplies`: the files that they need. `names`: placeholders and copied names. `local`: minikube and kind.
//! - `cluster`: the cluster that a lesson expects.

mod causes;
mod cluster;
mod local;
mod names;
mod player;
pub(super) mod state;
mod supplies;

use std::collections::BTreeMap;

use labkit_lint::effect::Effect;
use labkit_sim::Pace;
use labkit_text::{Language, Text, text};
use labkit_workbench::Typist;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::lab_yaml;
use super::lesson::{Lesson, Snippet};
use super::source::Source;
use crate::LabFiles;
pub(super) use causes::Causes;
use player::Player;
use state::State;

/// The seed of a trial. The finished lab is tested with another one.
const SEED: u64 = 7;

/// How often a lesson is entered again, in a cluster with the nodes that it has named.
const RUNS_MAX: usize = 3;

/// What has happened to a reader of a lesson.
#[derive(Default)]
pub(super) struct Trial {
    /// The lab's `cluster`.
    pub cluster: Value,
    /// What the page shows in place of a snippet, by its index.
    pub shown: BTreeMap<usize, Vec<Snippet>>,
    /// The files that the student's folder needs from the start.
    pub handed_out: LabFiles,
    pub steps: Vec<Step>,
    /// The number of commands that have worked.
    pub successes: usize,
    pub causes: Causes,
    pub end: State,
    pub legacy: Legacy,
}

/// A command that has changed the cluster.
pub(super) struct Step {
    pub line: usize,
    pub section: usize,
    pub effect: Effect,
    pub disturbed: Option<Disturbed>,
}

/// A workload of which a command has deleted a pod.
pub(super) struct Disturbed {
    pub workload: Value,
    /// The label selector of its pods.
    pub selector: String,
}

/// What a lesson leaves to one that continues it.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Legacy {
    pub nodes: Vec<String>,
    pub objects: Vec<Value>,
    /// The texts in the student's folder, by their names.
    pub files: BTreeMap<String, String>,
}

impl Legacy {
    /// Whether an error names one of the objects or files.
    pub fn explains(&self, error: &str) -> bool {
        let is_object = |object: &Value| error.contains(&format!("{} not found", object["metadata"]["name"]));
        self.objects.iter().any(is_object)
            || self.files.keys().any(|name| name.contains('.') && error.contains(name))
    }
}

impl Trial {
    /// Starts its own async runtime, so it must not be called from within one.
    pub fn run(
        source: &Source<'_>,
        lesson: &Lesson,
        language: Language,
        inherited: &Legacy,
    ) -> Result<Trial, Text> {
        let mut nodes = inherited.nodes.clone();
        for run in 1.. {
            let cluster = cluster::for_lesson(lesson, &nodes);
            let lab = lab_yaml::for_trial(&cluster, &inherited.objects)
                .map_err(|problem| text!("the lab cannot be written: {problem}"))?;
            let played = labkit_sim::run(Pace::Virtual, SEED, async |world| {
                let typist = Typist::start(&world, &lab, Language::En).await?;
                Some(Player::new(source, lesson, language, inherited, typist).play().await)
            });
            let mut trial = played.ok_or_else(|| text!("the lab's cluster does not start"))?;
            if run == RUNS_MAX || !cluster::add_missing_nodes(&mut nodes, &trial.causes.errors) {
                trial.legacy.nodes = nodes;
                return Ok(Trial { cluster, ..trial });
            }
        }
        unreachable!("the last run returns")
    }
}
