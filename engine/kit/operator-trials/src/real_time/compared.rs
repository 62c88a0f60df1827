//! Tests an operator without a lab. The steps apply sample objects and delete them again. After each step, a run with a
//! fault must arrive at the objects of the undisturbed runs.

use std::sync::Arc;
use std::time::Duration;

use labkit_checks::trial_run::{Outcome, set_up};
use labkit_checks::{Check, ProgramUnderTest, TrialCheck};
use labkit_cluster::Cluster;
use labkit_run::program_cases::Case;
use labkit_run::state::Run;
use labkit_steps::{Apply, Delete, Manifest, Step, Templates, run_step};
use labkit_text::{Text, text};
use serde_json::Value;

use crate::real_time::end_state::{EndState, Phase, Reference};
use crate::real_time::{Attempt, Subject};

/// How often the objects may be as expected and then change again, before the run counts as failed.
const RELAPSES_MAX: usize = 3;
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The objects in a file or a folder.
#[derive(Debug, Clone)]
pub struct Samples {
    pub path: String,
    pub objects: Vec<Value>,
}

/// The steps of each run: the definitions are applied, then the samples, and then the samples are deleted.
#[derive(Debug)]
pub struct Scenario {
    setup: Vec<Step>,
    /// The objects are compared after each group of steps. The last group deletes the samples.
    groups: Vec<Vec<Step>>,
    /// A run goes on after this much silence.
    settling_time: Duration,
    /// The fields that are not compared.
    ignored: Vec<String>,
}

/// The objects after each group of steps, as far as two undisturbed runs agree.
#[derive(Debug)]
pub struct Expected(Vec<Reference>);

impl Samples {
    fn step(&self) -> Step {
        let file = Some(self.path.clone());
        let manifest = Some(self.objects.clone().into());
        Step { apply: Some(Apply(Manifest { file, manifest, ..Manifest::default() })), ..Step::default() }
    }
}

impl Scenario {
    pub fn new(
        definitions: &[Samples],
        samples: &[Samples],
        settling_time: Duration,
        ignored: Vec<String>,
    ) -> Scenario {
        let mut groups: Vec<_> = samples.iter().map(|samples| vec![samples.step()]).collect();
        groups.push(deletions(definitions, samples));
        Scenario { setup: definitions.iter().map(Samples::step).collect(), groups, settling_time, ignored }
    }

    /// Returns what two undisturbed runs have in common.
    pub fn expected(&self, one: &Attempt, other: &Attempt) -> Expected {
        let pairs = one.states.iter().zip(&other.states);
        Expected(pairs.map(|(one, other)| Reference::of(one, other, &self.ignored)).collect())
    }

    /// Runs one case. Without `expected`, it only has to end.
    pub async fn attempt(
        &self,
        subject: &Subject,
        cluster: Cluster,
        case: &Case,
        expected: Option<&Expected>,
    ) -> Attempt {
        let run = Run::of_trial(cluster);
        let program = subject.program();
        let mut states = Vec::new();
        let tested = ProgramUnderTest { run: &run, name: &subject.name, program: &program, case };
        let play_result = self.play(&tested, subject.patience, expected, &mut states).await;
        let end = run.simulation().programs().end(&subject.name);
        // A command that has ended is the better explanation for any failure.
        let checks = match end {
            Some(reason) => Err(reason),
            None => play_result.map(|()| Vec::new()),
        };
        let description =
            [self.describe(states.len())].into_iter().chain(tested.happened()).collect::<Vec<_>>();
        let outcome = Outcome {
            run: Some(run.clone()),
            checks,
            does: Text::joined(&description, " "),
            lasting_error: None,
        };
        let trial = TrialCheck { program: Some(subject.name.clone()), ..TrialCheck::default() };
        let mut attempt = Attempt::of(&run, &trial, &Check::default(), outcome).await;
        // Only the last group has several steps.
        attempt.baseline.step_groups = (0..self.groups.len()).collect();
        Attempt { states, ..attempt }
    }

    /// Runs the steps, and adds the objects after each group to `states`. Stops at the first group that fails.
    async fn play(
        &self,
        tested: &ProgramUnderTest<'_>,
        patience: Duration,
        expected: Option<&Expected>,
        states: &mut Vec<EndState>,
    ) -> Result<(), Text> {
        let run = tested.run;
        let booted = run.cluster.revision();
        run.cluster.world().clock().run_accelerated(set_up(run, &self.setup)).await?;
        run.begin_task();
        tested.start().await?;
        for (index, group) in self.groups.iter().enumerate() {
            tested.before_step(index).await;
            for step in group {
                let failed = |error| text!("`{step}` did not work: {error}", step = step.command());
                run_step(run, step, Templates::Literal, None).await.map_err(failed)?;
            }
            match expected {
                None => tested.command_settled(self.settling_time).await?,
                Some(Expected(references)) => {
                    let phase = if index + 1 == self.groups.len() { Phase::Deleted } else { Phase::Applied };
                    let differences =
                        || references[index].differences(&EndState::read(run.simulation(), booted), phase);
                    await_expected_objects(tested, self.settling_time, patience, differences).await?;
                }
            }
            states.push(EndState::read(run.simulation(), booted));
        }
        require_writes(run, tested)
    }

    /// Says what was done, if `finished` groups have ended well.
    fn describe(&self, finished: usize) -> Text {
        let begun = self.groups.iter().take(finished + 1).flatten();
        let files =
            begun.filter_map(|step| step.apply.as_ref()?.0.file.as_deref()).collect::<Vec<_>>().join(", ");
        if finished + 1 >= self.groups.len() {
            text!("We applied {files}, and deleted the samples again.")
        } else {
            text!("We applied {files}.")
        }
    }
}

/// Waits until the objects are as expected and stay so. Fails if the command rests before that.
async fn await_expected_objects(
    tested: &ProgramUnderTest<'_>,
    settling_time: Duration,
    patience: Duration,
    differences: impl Fn() -> Option<Text>,
) -> Result<(), Text> {
    let verdict = || differences().map_or(Ok(()), Err);
    for _ in 0..RELAPSES_MAX {
        let arrival = async {
            while differences().is_some() {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        };
        tokio::select! {
            () = arrival => {}
            rested = tested.command_settled(patience) => return verdict().and(rested),
        }
        // A retry can still double what is right now.
        tested.command_settled(settling_time).await?;
        if differences().is_none() {
            break;
        }
    }
    verdict()
}

/// Fails an undisturbed run in which the command has written nothing.
fn require_writes(run: &Arc<Run>, tested: &ProgramUnderTest<'_>) -> Result<(), Text> {
    let trial = TrialCheck { program: Some(tested.name.to_owned()), ..TrialCheck::default() };
    if tested.case.disruptions.is_empty() && labkit_checks::baseline(run, &trial).writes.is_empty() {
        return Err(text!(
            "the command wrote nothing, so there is nothing to test; check that it watches the namespaces of the samples"
        ));
    }
    Ok(())
}

/// Deletes the samples of the defined kinds, so that the operator still has the other ones. If there are none, deletes all
/// but the namespaces.
fn deletions(definitions: &[Samples], samples: &[Samples]) -> Vec<Step> {
    let definitions = definitions.iter().flat_map(|file| &file.objects);
    let defined_kinds: Vec<&Value> =
        definitions.map(|definition| &definition["spec"]["names"]["kind"]).collect();
    let is_defined = |object: &Value| defined_kinds.contains(&&object["kind"]);
    let mut samples: Vec<&Value> = samples.iter().flat_map(|file| &file.objects).collect();
    if samples.iter().any(|object| is_defined(object)) {
        samples.retain(|object| is_defined(object));
    } else {
        samples.retain(|object| object["kind"] != "Namespace");
    }

    let mut steps = Vec::new();
    for object in samples {
        let text = |value: &Value| value.as_str().map(str::to_owned);
        let delete = Delete {
            kind: text(&object["kind"]).unwrap_or_default(),
            api_version: text(&object["apiVersion"]),
            name: text(&object["metadata"]["name"]),
            namespace: text(&object["metadata"]["namespace"]),
            ..Delete::default()
        };
        let step = Step { delete: Some(delete), ..Step::default() };
        if !steps.contains(&step) {
            steps.push(step);
        }
    }
    steps
}
