//! Finds the parts of a lab that a real cluster cannot run, before anything is applied to one. Verbs declare whether they need
//! the simulation. What a portable verb writes, such as a label of a node, shows in a rehearsal.
//!
//! A rehearsal starts its own async runtime, so these functions must not be called from within one.

use labkit_cluster::client::HttpRequest;
use labkit_course::{LabFolder, SimulatedPart, Submission};
use labkit_replay::{StepPlace, rehearse};
use labkit_run::cluster::Actor;

use crate::grading::require_portable_steps;
use crate::rules::{Inventory, is_allowed};
use crate::target::Target;

/// Returns the parts that keep a lab from being graded on a real cluster. There, a submission has fewer rights than the
/// lab, and the solution must do with those.
pub fn obstacles_to_grading(lab: &LabFolder) -> Vec<SimulatedPart> {
    if require_portable_steps(&lab.solution).is_err() {
        return obstacles_to_practice(lab);
    }
    obstacles(lab, &lab.solution)
}

/// Returns the parts that keep a lab from running on a student's own cluster, where the student may do anything.
pub fn obstacles_to_practice(lab: &LabFolder) -> Vec<SimulatedPart> {
    obstacles(lab, &Submission::new(lab.name()))
}

/// Returns the verbs that need the simulation. If there are none, it rehearses the lab with some work, and returns the
/// steps whose writes the guard would refuse.
fn obstacles(lab: &LabFolder, work: &Submission) -> Vec<SimulatedPart> {
    let declared = lab.lab.parts_with_simulated_verbs();
    if !declared.is_empty() {
        return declared;
    }
    let rehearsal = rehearse(lab, work);
    let mut inventory =
        Inventory { before: rehearsal.keys_before.into_iter().collect(), ..Inventory::default() };
    inventory.of_run =
        rehearsal.keys_after.into_iter().filter(|key| !inventory.before.contains(key)).collect();
    let mut steps_and_targets = Vec::new();
    for step in rehearsal.steps {
        let actor = match step.place {
            StepPlace::Lab { .. } => Actor::Lab,
            StepPlace::Work { .. } => Actor::Student,
        };
        let mut targets = step.requests.iter().filter_map(written_target);
        if let Some(refused) = targets.find(|target| !is_allowed(actor, target, &inventory)) {
            steps_and_targets.push((step.place, refused));
        }
    }
    steps_and_targets.dedup_by(|(later, _), (earlier, _)| later == earlier);
    steps_and_targets.into_iter().map(|(place, target)| part(place, &target)).collect()
}

fn part(place: StepPlace, refused: &Target) -> SimulatedPart {
    let object = refused.described();
    match place {
        StepPlace::Lab { pointer, verb } => SimulatedPart::Write { pointer, verb, object },
        StepPlace::Work { task } => SimulatedPart::Solution { task, object },
    }
}

fn written_target(request: &HttpRequest) -> Option<Target> {
    if request.method.is_safe() {
        return None;
    }
    let path = request.target.split('?').next()?;
    let mut target = Target::parse(path)?;
    // The name of a new object is in the body. No earlier object has it, or the server refuses the request anyway.
    if request.method == http::Method::POST && target.name.is_none() {
        target.name = Some(Target::NEW_NAME.to_owned());
    }
    Some(target)
}
