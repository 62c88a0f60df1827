//! The field `realCluster` of a lab, and the parts of a lab that only the simulation can run.

use labkit_checks::MAY_CHANGE;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, Part};
use labkit_steps::Step;
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::lab::Lab;
use crate::source::{Files, join};

const IMAGES: &str = "images";

/// Settings that apply only if the lab runs on a real cluster, with `--cluster`. A lab with `cluster.images` needs this field,
/// even if it is empty, to state that real images have these names.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase", default)]
pub struct RealClusterSpec {
    /// The image that the student builds, without a tag. With `--build`, each submission runs its own build under this name.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^([^/@]+/)*[^/:@]+$"))]
    pub image: Option<String>,
    /// The Pod Security level of a submission's namespaces. The default is `baseline`. Only `privileged` allows volumes of
    /// the nodes, whose files stay for the next submission.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pod_security: Option<PodSecurity>,
}

/// A level of the Pod Security Standards. Later ones are stricter.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum PodSecurity {
    Privileged,
    #[default]
    Baseline,
    Restricted,
}

/// A part of a lab that needs the simulation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SimulatedPart {
    /// The JSON pointer of the mapping in `lab.yaml` that contains it, such as a step or a check.
    pub pointer: String,
    /// The name of the verb or the field.
    pub name: &'static str,
}

impl PodSecurity {
    /// The value of a namespace's label.
    pub fn name(self) -> &'static str {
        match self {
            PodSecurity::Privileged => "privileged",
            PodSecurity::Baseline => "baseline",
            PodSecurity::Restricted => "restricted",
        }
    }
}

impl Lab {
    /// Returns the parts that a real cluster cannot run. A lab without any is portable.
    pub fn simulated_parts(&self) -> Vec<SimulatedPart> {
        let mut parts = of_steps("/setup", &self.setup);
        if !self.cluster.programs.is_empty() {
            parts.push(SimulatedPart { pointer: "/cluster".to_owned(), name: "programs" });
        }
        if !self.cluster.images.is_empty() && self.real_cluster.is_none() {
            parts.push(SimulatedPart { pointer: "/cluster".to_owned(), name: IMAGES });
        }
        if self.terminal.is_some() {
            parts.push(SimulatedPart { pointer: String::new(), name: "terminal" });
        }
        for (index, task) in self.tasks.iter().enumerate() {
            parts.extend(of_steps(&format!("/tasks/{index}/setup"), &task.setup));
            if !task.faults.is_empty() {
                parts.push(SimulatedPart { pointer: format!("/tasks/{index}"), name: "faults" });
            }
            // The file has no check for `mayChange`.
            let written =
                task.checks.iter().filter(|check| task.may_change.is_none() || check.id != MAY_CHANGE);
            for (number, check) in written.enumerate() {
                let pointer = format!("/tasks/{index}/checks/{number}");
                parts.extend(check.simulated_part().map(|name| SimulatedPart { pointer, name }));
            }
        }
        parts
    }

    /// Fails with the line of each part that needs the simulation. The lab's file is in `folder`.
    pub fn require_portable(&self, files: &dyn Files, folder: &str) -> Result<(), Vec<Diagnostic>> {
        let parts = self.simulated_parts();
        if parts.is_empty() {
            return Ok(());
        }
        let path = join(folder, "lab.yaml");
        // A drill has no file of its own.
        let source = files.read(&path).ok().and_then(|bytes| Document::text(&path, &bytes).ok());
        let document = source.and_then(|source| Document::parse(&path, &source).ok());
        let problem = |SimulatedPart { pointer, name }| {
            let message =
                text!("`{name}` needs the simulation here, so this lab cannot run on a real cluster");
            let problem = match &document {
                Some(document) => document.problem(&format!("{pointer}/{name}"), Part::Key, message),
                None => Diagnostic::of_file(&path, message),
            };
            match name {
                IMAGES => problem
                    .with_help(text!("if real images have these names, add `realCluster: {{}}` to the lab")),
                _ => problem,
            }
        };
        Err(parts.into_iter().map(problem).collect())
    }
}

fn of_steps(pointer: &str, steps: &[Step]) -> Vec<SimulatedPart> {
    let part = |(index, step): (usize, &Step)| {
        Some(SimulatedPart { pointer: format!("{pointer}/{index}"), name: step.simulated_part()? })
    };
    steps.iter().enumerate().filter_map(part).collect()
}
