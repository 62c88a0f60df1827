//! Runs a lab's own steps in the simulation, to see which requests each of them sends.

use labkit_checks::Check;
use labkit_cluster::client::HttpRequest;
use labkit_course::{LabFolder, Submission};
use labkit_reports::clients::KUBECTL;
use labkit_run::state::Run;
use labkit_run::state::store::REGISTRY;
use labkit_sim::{Pace, World};
use labkit_steps::{Step, run_unlisted};

use crate::grade::Grading;
use crate::options::for_verdicts;
use crate::replay::Script;

/// The requests of a lab's own steps, and the etcd keys before and after them.
#[derive(Debug, Default)]
pub struct Rehearsal {
    /// The keys of the objects that the cluster had before the first step.
    pub keys_before: Vec<String>,
    pub keys_after: Vec<String>,
    pub steps: Vec<RehearsedStep>,
}

#[derive(Debug)]
pub struct RehearsedStep {
    pub place: StepPlace,
    pub requests: Vec<HttpRequest>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum StepPlace {
    /// In `lab.yaml`: the JSON pointer and the verb of a setup's step, or of the check whose trial has the step.
    Lab { pointer: String, verb: &'static str },
    /// In the work on the task with this index.
    Work { task: usize },
}

/// Runs the setups, the steps of `work` and those of trials. A step may fail, because it may rely on other work.
/// Starts its own async runtime, so it must not be called from within one.
pub fn rehearse(lab: &LabFolder, work: &Submission) -> Rehearsal {
    let options = for_verdicts("rehearsal", 0);
    let (script, _) = Grading::of(lab, work, &options).script();
    labkit_sim::run(Pace::Virtual, options.seed, |world| rehearse_in(world, &script))
}

async fn rehearse_in(world: World, script: &Script) -> Rehearsal {
    // Without a cluster, no step sends a request.
    let Ok(run) = script.boot(&world).await else { return Rehearsal::default() };
    let keys_before = keys(&run);
    run.begin_task();
    let mut steps = Vec::new();
    for (place, step) in steps_of(script) {
        let last_before = world.trace().last_id();
        // Only the requests matter, and a step that fails has sent some too.
        let _ = run_unlisted(&run, step).await;
        let records = world.trace().since(last_before);
        let of_step = records.iter().filter(|record| &*record.from == KUBECTL);
        let requests = of_step.filter_map(|record| record.payload_as::<HttpRequest>().cloned()).collect();
        steps.push(RehearsedStep { place, requests });
    }
    Rehearsal { keys_before, keys_after: keys(&run), steps }
}

fn keys(run: &Run) -> Vec<String> {
    let stored = run.cluster.stored(REGISTRY).into_iter().flatten();
    stored.map(|object| String::from_utf8_lossy(&object.key).into_owned()).collect()
}

fn steps_of(script: &Script) -> Vec<(StepPlace, &Step)> {
    let mut steps = setup_steps("/setup", &script.lab.setup);
    for (index, task) in script.lab.tasks.iter().enumerate() {
        steps.extend(setup_steps(&format!("/tasks/{index}/setup"), &task.setup));
        let work = script.tasks.get(index).into_iter().flat_map(|work| &work.steps);
        steps.extend(work.map(|step| (StepPlace::Work { task: index }, step)));
    }
    for (pointer, check) in script.lab.written_checks() {
        let place = StepPlace::Lab { pointer, verb: check.verb_name() };
        steps.extend(trial_steps(check).into_iter().map(|step| (place.clone(), step)));
    }
    steps
}

fn setup_steps<'a>(pointer: &str, setup: &'a [Step]) -> Vec<(StepPlace, &'a Step)> {
    let mut steps = Vec::new();
    for (index, step) in setup.iter().enumerate() {
        steps.push((StepPlace::Lab { pointer: format!("{pointer}/{index}"), verb: step.verb_name() }, step));
    }
    steps
}

fn trial_steps(check: &Check) -> Vec<&Step> {
    let direct = check.trial.iter().flat_map(|trial| trial.setup.iter().chain(&trial.steps));
    direct.chain(check.inner().iter().flat_map(trial_steps)).collect()
}
